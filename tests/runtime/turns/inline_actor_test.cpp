// covers: runtime/shards/shard_inline.cpp runtime/replicas/brief_mail.cpp
#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <future>
#include <latch>
#include <thread>

#include "base/threads/inline_turns.hpp"
#include "runtime/shard_of.hpp"
#include "tests/runtime/node_world.hpp"

using namespace bv;
using namespace bv::test;

namespace {

runtime::command_request counter_request(std::string_view id, const counter::command& command) {
  return {.entity = counter_key(id),
          .command = counter::contract::encode(command),
          .from = {.source = runtime::origin::node}};
}

/// The read model that `addKnown` looks into. It has no cache, so every lookup needs the disk.
class uncached_amounts final : public sums {
 public:
  std::string name() const override { return "amounts"; }
  bool caches_rows() const override { return false; }
};

/// The scheduler runs only in `world.run()`, so whatever happens before that has happened on the sender's thread.
struct inline_world {
  explicit inline_world(std::shared_ptr<const runtime::aggregate_type> type,
                        std::vector<std::shared_ptr<const runtime::projection>> read_models = {}) {
    world.aggregates = {std::move(type)};
    world.start(std::move(read_models), {});
  }

  /// Records the version of each receipt, in the order of the responses; 0 for a rejection.
  void send(std::string_view id, const counter::command& command) {
    world.node->entities().ask(counter_request(id, command), [this](const result<runtime::receipt>& receipt) {
      versions.push_back(receipt ? receipt->version : 0);
    });
  }
  std::uint64_t last_index(std::string_view id) {
    return world.store.log->bounds(runtime::shard_of(counter_key(id), node_world::shard_count)).last.value;
  }

  std::vector<std::uint64_t> versions;
  storage::memory_disk disk{node_world::shard_count};
  node_world world{disk};
};

}  // namespace

TEST_CASE("inline actor: a command of a brief type is decided, written and answered without a worker") {
  inline_world test(make_brief_counter());
  inline_turns turns;
  test.send("a", counter::add{1});
  CHECK(test.versions.empty());
  turns.run();
  CHECK(test.versions == std::vector<std::uint64_t>{1});
}

TEST_CASE("inline actor: the commands of one poll share a batch") {
  inline_world test(make_brief_counter());
  const auto index_before = test.last_index("a");
  {
    inline_turns turns;
    for (int i = 0; i < 3; ++i) test.send("a", counter::add{1});
  }
  CHECK(test.versions == std::vector<std::uint64_t>{1, 2, 3});
  CHECK(test.last_index("a") == index_before + 1);
}

TEST_CASE("inline actor: the rules of other types run on a worker") {
  inline_world test(make_counter());
  {
    inline_turns turns;
    test.send("a", counter::add{1});
  }
  CHECK(test.world.node->metrics().commands_accepted == 0);
  test.world.run();
  CHECK(test.versions == std::vector<std::uint64_t>{1});
}

TEST_CASE("inline actor: a worker continues a turn that is used up") {
  constexpr auto commands = inline_turns::messages_per_turn_max + 5;
  inline_world test(make_brief_counter());
  {
    inline_turns turns;
    for (std::size_t i = 0; i < commands; ++i) test.send("a", counter::add{1});
  }
  CHECK(test.world.node->metrics().commands_accepted < commands);
  test.world.run();
  REQUIRE(test.versions.size() == commands);
  CHECK(std::ranges::is_sorted(test.versions));
}

TEST_CASE("inline actor: a decision that needs the disk is repeated on a worker, before later commands") {
  inline_world test(make_brief_counter(), {std::make_shared<uncached_amounts>()});
  REQUIRE(test.world.add("price", 7).value().has_value());
  test.world.advance(std::chrono::seconds{2});
  {
    inline_turns turns;
    test.send("a", counter::add_known{"price"});
    test.send("a", counter::take{7});  // rejected if it overtakes
  }
  test.world.run();
  CHECK(test.versions == std::vector<std::uint64_t>{1, 2});
  CHECK(std::ranges::none_of(test.world.notes, [](const auto& note) { return note.find("failed") != note.npos; }));
}

TEST_CASE("inline actor: senders and workers on real threads lose nothing and double nothing") {
  constexpr int senders = 4, commands_each = 500;
  storage::memory_disk disk(2);
  auto store = storage::open_memory_store(disk);
  REQUIRE(store.has_value());
  runtime::scheduler scheduler(2);
  runtime::system_clock time;
  runtime::node node(scheduler.system(), *store, time,
                     {.shards = 2,
                      .seed = 1,
                      .bounds = {},
                      .aggregates = {make_brief_counter()},
                      .projections = {},
                      .handlers = {},
                      .notes = [](const runtime::note&) {}});
  std::promise<result<void>> ready;
  node.start([&](result<void> outcome) { ready.set_value(std::move(outcome)); });
  REQUIRE(ready.get_future().get().has_value());

  std::latch responses(std::ptrdiff_t{senders} * commands_each);
  std::atomic<std::uint64_t> sum_of_versions{0};
  const auto send_all = [&] {
    for (int i = 0; i < commands_each; ++i) {
      inline_turns turns;
      node.entities().ask(counter_request("shared", counter::add{1}), [&](const result<runtime::receipt>& receipt) {
        if (receipt) sum_of_versions += receipt->version;
        responses.count_down();
      });
      // Not brief, so the shard keeps moving between the senders and the workers.
      if (i % 10 == 0) node.entities().view({.entity = counter_key("shared")}, [](const auto&) {});
    }
  };
  std::vector<std::jthread> threads;
  threads.reserve(senders);
  for (int i = 0; i < senders; ++i) threads.emplace_back(send_all);
  threads.clear();
  responses.wait();
  constexpr std::uint64_t last_version = std::uint64_t{senders} * commands_each;
  CHECK(sum_of_versions == last_version * (last_version + 1) / 2);
  node.stop_and_wait();
}
