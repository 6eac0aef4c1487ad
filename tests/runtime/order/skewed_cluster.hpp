#pragma once

#include <doctest/doctest.h>

#include <deque>

#include "runtime/cluster/features.hpp"
#include "sim/world/actor_turns.hpp"
#include "sim/world/sim_links.hpp"
#include "sim/world/virtual_time.hpp"
#include "storage/memory_store.hpp"
#include "tests/runtime/charters.hpp"
#include "tests/runtime/sequence_view.hpp"

namespace bv::test {

/// Three whole nodes with counters on virtual time. Their clocks differ by up to six seconds.
struct skewed_cluster {
  static constexpr timestamp beginning{1'893'456'000'000'000'000};

  using handler_list = std::vector<std::shared_ptr<runtime::event_handler>>;

  struct member {
    member(const sim::event_heap& time, std::uint64_t id) : hello(hello_of(id, 1)), clock(time) {
      hello.feature_level = runtime::own_feature_level();
    }
    runtime::node_hello hello;
    sim::node_clock clock;
    storage::memory_disk disk{4};
    storage::store store;
    std::optional<sim::sim_links> links;
    std::optional<runtime::node> node;
  };

  explicit skewed_cluster(std::uint64_t seed, std::uint16_t replicas = 3)
      : random(seed),
        actors(seed, true),
        charter(charter_of(three_nodes, replicas)),
        net(time, trace, seed, {.delay = {std::chrono::milliseconds{2}, std::chrono::milliseconds{4}}}) {
    for (const auto id : three_nodes) skew(members.emplace_back(time, id.value));
  }
  ~skewed_cluster() {
    for (auto& stopped : members) crash(stopped);
  }

  void skew(member& skewed) { skewed.clock.set({std::chrono::milliseconds(random.below(6000))}); }
  member& any() { return members[random.below(members.size())]; }

  void start(member& starting) {
    starting.store = storage::open_memory_store(starting.disk, {.catches_up = false}).value();
    starting.links.emplace(starting.hello.address, ++starts, time, net, board);
    std::vector<std::shared_ptr<const runtime::projection>> projections{
        std::make_shared<sequence_view>(),
        std::make_shared<sequence_view>(runtime::event_order::per_entity, "unordered")};
    if (per_shard_view) projections.push_back(per_shard_view);
    starting.node.emplace(
        actors.system(), starting.store, starting.clock,
        runtime::node_options{.shards = 4,
                              .seed = random.next(),
                              .bounds = {.log_page_size_bytes_max = std::size_t{1} << random.below(16)},
                              .aggregates = {make_counter()},
                              .projections = std::move(projections),
                              .handlers = make_handler ? std::vector{make_handler()} : handler_list{},
                              .notes =
                                  [this](const runtime::note& logged) {
                                    if (logged.level == runtime::note_level::error) errors += logged.message;
                                  },
                              .cluster = runtime::cluster_options{.self = starting.hello,
                                                                  .net = &*starting.links,
                                                                  .founded = charter,
                                                                  .founds_partial = per_shard_view != nullptr}});
    starting.node->start([](const result<void>&) {});
  }

  void start_all() {
    for (auto& starting : members)
      if (!starting.node) start(starting);
    run_until(
        [&] { return std::ranges::all_of(members, [](const member& started) { return started.node->ready(); }); });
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

  void step() {
    if (actors.run_one() || time.run_one()) return;
    const auto due = beginning + actors.next_due().value();
    time.pass_to(std::min(time.next().value_or(due), due));
    actors.pass_to(time.now() - beginning);
  }
  void pass(duration span) {
    for (const auto until = time.now() + span; time.now() < until;) step();
  }
  void run_until(const std::function<bool()>& done) {
    for (const auto until = time.now() + std::chrono::minutes{1}; !done() && time.now() < until;) step();
    REQUIRE(done());
  }

  /// Adds the next number, from 1 on, to some counter. The result is whether that was acknowledged.
  std::shared_ptr<std::optional<bool>> send(member& through) {
    auto acknowledged = std::make_shared<std::optional<bool>>();
    through.node->entities().ask(
        {.entity = entity_key::trusted("default", "counter", std::to_string(random.below(1000))),
         .command = counter::contract::encode(counter::command(counter::add{++sent})),
         .from = {.source = runtime::origin::node}},
        [acknowledged](const result<runtime::receipt>& response) { *acknowledged = response.has_value(); });
    return acknowledged;
  }
  bool add(member& through) {
    const auto acknowledged = send(through);
    run_until([&] { return acknowledged->has_value(); });
    return **acknowledged;
  }

  /// The row as a query gets it, after any rebuild.
  std::string query(member& queried) {
    std::optional<result<void>> current;
    queried.node->entities().when_current({}, [&](result<void> outcome) { current = std::move(outcome); });
    run_until([&] { return current && !queried.node->projection_of("sequence")->status().rebuilding; });
    REQUIRE(current->has_value());
    return sequence_of(*queried.node);
  }

  runtime::random_source random;
  sim::actor_turns actors;
  const runtime::charter charter;
  sim::event_heap time{beginning};
  sim::trace trace{{}};
  sim::network net;
  sim::switchboard board;
  std::function<std::shared_ptr<runtime::event_handler>()> make_handler;  ///< optional: one for each start
  std::shared_ptr<const runtime::projection> per_shard_view;              ///< optional; the cluster is then partial
  std::string errors;
  std::uint64_t starts = 0;
  std::int64_t sent = 0;
  std::deque<member> members;
};

}  // namespace bv::test
