// covers: runtime/replicas/shard_actor.cpp
// covers: runtime/log/yielding_actor.hpp
#include <doctest/doctest.h>

#include <atomic>
#include <future>

#include "runtime/node/node.hpp"
#include "storage/memory_store.hpp"
#include "tests/runtime/shard_world.hpp"

using namespace bv;
using namespace bv::test;

namespace {

constexpr int clients = 64;
constexpr int commands_each = 200;

/// Tells of each event that it is given.
class watched_projection final : public runtime::projection {
 public:
  std::function<void()> on_event = [] {};

  std::string name() const override { return "watched"; }
  std::uint32_t revision() const override { return 1; }
  std::vector<runtime::event_interest> interests() const override { return {{"counter"}}; }
  result<void> apply(const runtime::logged_event&, runtime::projection_rows&) const override {
    on_event();
    return {};
  }
};

}  // namespace

TEST_CASE("scheduler: many clients on real threads lose nothing and double nothing") {
  storage::memory_disk disk(4);
  auto store = storage::open_memory_store(disk);
  REQUIRE(store.has_value());
  runtime::scheduler scheduler(2);
  runtime::system_clock time;
  runtime::node node(scheduler.system(), *store, time,
                     {.shards = 4,
                      .seed = 1,
                      .bounds = {},
                      .aggregates = {make_counter()},
                      .projections = {},
                      .handlers = {},
                      .notes = [](const runtime::note&) {}});
  std::promise<result<void>> ready;
  node.start([&](result<void> outcome) { ready.set_value(std::move(outcome)); });
  REQUIRE(ready.get_future().get().has_value());

  std::atomic<int> left{clients};
  std::atomic<int> accepted{0};
  std::promise<void> over;
  // Each client adds to its own counter and to one that all share.
  std::function<void(int, int)> send = [&](int client, int number) {
    if (number == commands_each) {
      if (--left == 0) over.set_value();
      return;
    }
    const auto id = number % 2 == 0 ? "own-" + std::to_string(client) : std::string("shared");
    node.entities().ask({.entity = counter_key(id),
                         .command = counter::contract::encode(counter::command(counter::add{1})),
                         .command_id = std::to_string(client) + "/" + std::to_string(number),
                         .from = {.source = runtime::origin::node},
                         .deadline = {},
                         .expected_version = {}},
                        [&, client, number](const result<runtime::receipt>& answer) {
                          if (answer && !answer->repeated) ++accepted;
                          send(client, number + 1);
                        });
  };
  for (int i = 0; i < clients; ++i) send(i, 0);
  over.get_future().wait();
  CHECK(accepted == clients * commands_each);

  std::promise<result<runtime::entity_view>> seen;
  node.entities().view({.entity = counter_key("shared")},
                       [&](result<runtime::entity_view> got) { seen.set_value(std::move(got)); });
  const auto shared = seen.get_future().get();
  REQUIRE(shared.has_value());
  CHECK(shared->version == clients * commands_each / 2);
  node.stop_and_wait();
}

TEST_CASE("scheduler: a read model that is far behind lets the shards work between two of its pages") {
  constexpr int events = 160;
  storage::memory_disk disk(16);
  auto store = storage::open_memory_store(disk);
  REQUIRE(store.has_value());
  runtime::scheduler scheduler(1);
  runtime::system_clock time;
  const auto model = std::make_shared<watched_projection>();
  runtime::node node(scheduler.system(), *store, time,
                     {.shards = 16,
                      .seed = 1,
                      .bounds = {.log_page_size_bytes_max = 1},
                      .aggregates = {make_counter()},
                      .projections = {model},
                      .handlers = {},
                      .notes = [](const runtime::note&) {}});
  const auto wait_for = [](const auto& begin) {
    std::promise<bool> done;
    begin([&](const auto& outcome) { done.set_value(outcome.has_value()); });
    REQUIRE(done.get_future().get());
  };
  wait_for([&](auto done) { node.start(done); });
  for (int i = 0; i < events; ++i)
    wait_for([&](auto done) {
      node.entities().ask({.entity = counter_key(std::to_string(i)),
                           .command = counter::contract::encode(counter::command(counter::add{1})),
                           .from = {.source = runtime::origin::node}},
                          done);
    });
  wait_for([&](auto done) { node.entities().when_current({}, done); });

  std::atomic<int> applied{0};
  std::promise<int> applied_at_answer;
  model->on_event = [&] {
    if (++applied > 1) return;
    node.entities().view({.entity = counter_key("0")}, [&](const auto&) { applied_at_answer.set_value(applied); });
  };
  REQUIRE(node.rebuild("watched"));
  CHECK(applied_at_answer.get_future().get() < 5);
  node.stop_and_wait();
}
