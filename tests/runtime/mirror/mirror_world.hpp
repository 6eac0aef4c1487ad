#pragma once

#include <doctest/doctest.h>

#include <deque>
#include <optional>

#include "runtime/cluster/features.hpp"
#include "runtime/mirror/durable_cell.hpp"
#include "runtime/mirror/log_roles.hpp"
#include "runtime/mirror/log_source.hpp"
#include "runtime/mirror/mirror.hpp"
#include "sim/world/actor_turns.hpp"
#include "sim/world/sim_links.hpp"
#include "sim/world/virtual_time.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/memory_store.hpp"
#include "tests/runtime/charters.hpp"
#include "tests/runtime/node_world.hpp"

namespace bv::test {

/// Whole nodes with counters on virtual time, in any role. The test carries the batches between them.
struct mirror_world {
  static constexpr timestamp beginning{1'893'456'000'000'000'000};
  static constexpr std::uint16_t shards = 4;

  struct member {
    member(const sim::event_heap& time, std::uint64_t number) : id(number), clock(time) {}
    [[nodiscard]] runtime::mirror& mirror() const { return *node->mirrored(); }
    runtime::role_log log() { return {*store.log, cell, shards, store.derived.get()}; }
    void open(const storage::memory_store_options& options) {
      store = storage::open_memory_store(disk, options).value();
    }

    std::uint64_t id;
    sim::node_clock clock;
    storage::memory_disk disk{shards};
    runtime::memory_cell cell;
    storage::store store;
    std::unique_ptr<sim::sim_links> links;
    std::unique_ptr<runtime::node> node;
  };

  mirror_world() = default;
  mirror_world(const mirror_world&) = delete;
  mirror_world& operator=(const mirror_world&) = delete;
  ~mirror_world() {
    for (auto& crashed : members) crash(crashed);
  }

  member& add_member() { return members.emplace_back(time, members.size() + 1); }

  void run_until(const std::function<bool()>& done) {
    for (const auto until = time.now() + std::chrono::minutes{1}; !done() && time.now() < until;) {
      if (actors.run_one() || time.run_one()) continue;
      const auto due = beginning + actors.next_due().value_or(until - beginning);
      time.pass_to(std::min(time.next().value_or(due), due));
      actors.pass_to(time.now() - beginning);
    }
    REQUIRE(done());
  }
  void pass(duration span) {
    run_until([this, until = time.now() + span] { return time.now() >= until; });
  }
  /// Runs until the handler that `call` gets has been called.
  template <class Value = void, class Call>
  result<Value> await(const Call& call) {
    result<Value> outcome = failure(error_kind::internal, "pending", "no outcome yet");
    bool done = false;
    call([&](result<Value> value) {
      outcome = std::move(value);
      done = true;
    });
    run_until([&] { return done; });
    return outcome;
  }

  /// On the store that is open.
  void construct(member& starting, const std::function<void(runtime::node_options&)>& configure = {}) {
    runtime::node_options options{.shards = shards,
                                  .seed = ++starts,
                                  .aggregates = {make_counter()},
                                  .projections = projections,
                                  .handlers = handlers,
                                  .notes = [](const runtime::note&) {},
                                  .retention = retention};
    if (configure) configure(options);
    starting.node =
        std::make_unique<runtime::node>(actors.system(), starting.store, starting.clock, std::move(options));
  }
  void start_alone(member& starting, const std::optional<error>& passive = {}) {
    starting.open({});
    construct(starting, [&](auto& options) { options.passive = passive; });
    REQUIRE(await([&](auto done) { starting.node->start(done); }));
  }
  void start_mirror(member& starting, const std::optional<runtime::log_promotion>& rejoins = {}) {
    open_for(starting, rejoins);
    REQUIRE(runtime::prepare_as_mirror(starting.log(), rejoins));
    construct(starting, [&](auto& options) { options.mirror = &starting.cell; });
    REQUIRE(await([&](auto done) { starting.node->start(done); }));
  }
  /// Does not wait, because the node needs the others.
  void start_in(member& starting, const runtime::charter& charter) {
    starting.open({.catches_up = false});
    auto hello = hello_of(starting.id, charter.cluster);
    hello.feature_level = runtime::own_feature_level();
    starting.links = std::make_unique<sim::sim_links>(hello.address, ++starts, time, net, board);
    construct(starting, [&](auto& options) {
      options.cluster = runtime::cluster_options{.self = hello, .net = starting.links.get(), .founded = charter};
    });
    starting.node->start([](const result<void>&) {});
  }
  static void open_for(member& starting, const std::optional<runtime::log_promotion>& promotion) {
    starting.open({.catches_up = false});
    if (promotion && runtime::needs_rebuild(starting.log(), *promotion).value())
      starting.open({.catches_up = false, .rebuilds = true});
  }

  void crash(member& crashed) {
    if (!crashed.node) return;
    crashed.node->abandon([] {});
    while (actors.run_one()) {
    }
    crashed.node.reset();
    crashed.disk.crash();
    crashed.links.reset();
  }
  void stop(member& stopped) {
    REQUIRE(await([&](auto done) { stopped.node->stop([done] { done({}); }); }));
    stopped.node.reset();
    stopped.links.reset();
    REQUIRE(stopped.store.close());
  }

  [[nodiscard]] runtime::log_promotion promotion_at(const member& follower) const {
    return {follower.mirror().applied_with_cursors(), storage::term_after_restore({}, time.now())};
  }
  void prepare_as_primary(member& follower, const runtime::log_promotion& promotion) {
    if (follower.node) stop(follower);
    open_for(follower, promotion);
    REQUIRE(runtime::prepare_as_primary(follower.log(), promotion));
  }

  /// Stages all that `to` lacks of a new cut of `from`, and returns that cut.
  runtime::mirror_cut stage(member& from, member& to) {
    auto& source = from.node->source();
    auto next = await<runtime::mirror_cut>([&](auto done) { source.close_cut(true, done); }).value();
    for (storage::shard_id shard{0}; shard.value < shards; ++shard.value) {
      const auto position = to.mirror().positions()[shard.value];
      REQUIRE(source.position_at(shard, position.index) == position);
      auto batches = source.read(shard, position.index.next(), next.cut.last[shard.value], 1U << 20U).value();
      if (!batches.empty()) REQUIRE(to.mirror().stage(shard, std::move(batches), {}));
    }
    return next;
  }
  result<void> commit(member& follower, const runtime::mirror_cut& next) {
    return await([&](auto done) { follower.mirror().commit(next, done); });
  }
  void copy(member& from, member& to) { REQUIRE(commit(to, stage(from, to))); }

  /// With an ID, so that a node resends it after a change of the leader.
  result<runtime::receipt> ask(member& at, std::string_view id, const counter::command& command) {
    return await<runtime::receipt>([&](auto done) {
      at.node->entities().ask({.entity = counter_key(id),
                               .command = counter::contract::encode(command),
                               .command_id = std::to_string(++commands),
                               .from = {.source = runtime::origin::node}},
                              done);
    });
  }
  void add(member& at, std::string_view id, std::int64_t amount) { REQUIRE(ask(at, id, counter::add{amount})); }
  result<runtime::entity_view> view(member& at, std::string_view id) {
    return await<runtime::entity_view>([&](auto done) { at.node->entities().view({.entity = counter_key(id)}, done); });
  }
  counter::state state_of(member& at, std::string_view id) {
    counter::state state;
    REQUIRE(counter::contract::decode(view(at, id).value().state, state));
    return state;
  }
  /// Of the read model `sums`, once it is current.
  std::string row_of(member& at, std::string_view id) {
    REQUIRE(await([&](auto done) { at.node->entities().when_current({}, done); }));
    run_until([&] { return !at.node->projection_of("sums")->status().rebuilding; });
    return at.node->projection_of("sums")->get(id).value().value_or("none");
  }

  sim::actor_turns actors{1, true};
  sim::event_heap time{beginning};
  sim::trace trace{{}};
  sim::network net{time, trace, 1, {.delay = {std::chrono::milliseconds{2}, std::chrono::milliseconds{4}}}};
  sim::switchboard board;
  std::uint64_t starts = 0, commands = 0;
  std::vector<std::shared_ptr<const runtime::projection>> projections{std::make_shared<sums>()};
  std::vector<std::shared_ptr<runtime::event_handler>> handlers;
  runtime::retention_options retention;
  std::deque<member> members;
};

template <class Value>
std::string failure_code(const result<Value>& outcome) {
  return outcome ? "none" : outcome.error().code;
}

}  // namespace bv::test
