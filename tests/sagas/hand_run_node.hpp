// A domain on the real runtime: a scheduler by hand, a disk in
// memory, time that is told. Nothing runs but what run() runs.
#pragma once

#include <doctest/doctest.h>

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/shared/processor/mock.hpp"
#include "base/schema/contract.hpp"
#include "runtime/node/node.hpp"
#include "sagas/engine/application.hpp"
#include "sagas/engine/http/callback.hpp"
#include "sagas/engine/resilience/timer.hpp"
#include "sim/world/actor_turns.hpp"
#include "storage/memory_store.hpp"

namespace bv::test {

class told_clock final : public runtime::clock, public sagas::timer {
 public:
  timestamp now() const override { return now_; }
  void after(duration delay, std::function<void()> action) override { later_.emplace(now_ + delay, std::move(action)); }
  /// Does what has come due.
  void advance(duration by) {
    now_ = now_ + by;
    while (!later_.empty() && later_.begin()->first <= now_) later_.extract(later_.begin()).mapped()();
  }

 private:
  timestamp now_ = timestamp{} + std::chrono::hours{24 * 365 * 50};
  std::multimap<timestamp, std::function<void()>> later_;
};

class hand_run_node {
 public:
  explicit hand_run_node(const std::vector<domain>& hosted, processor::mock_options temper = {},
                         storage::completion writes = storage::completion::at_once,
                         const runtime::settings& chosen = {})
      : application(hosted, {processor::make_mock(temper, time, time)},
                    [this](const runtime::note& note) { notes.push_back(std::string(note.message)); }),
        disk(4, writes) {
    store = *storage::open_memory_store(disk);
    runtime::node_options options{.shards = 4,
                                  .seed = 1,
                                  .bounds = {},
                                  .aggregates = {},
                                  .projections = {},
                                  .handlers = {},
                                  .notes = [](const runtime::note&) {}};
    options.settings = chosen;
    application.register_with(options);
    node.emplace(actors.system(), store, time, std::move(options));
    saga_queries = application.attach(*node, time,
                                      {.callback_url = sagas::callback_urls("http://localhost"), .draw_secret = [this] {
                                         return to_hex(hash128(std::to_string(++secrets_drawn)));
                                       }});
    bool ready = false;
    node->start([&](const result<void>& outcome) { ready = outcome.has_value(); });
    run();
    REQUIRE(ready);
  }
  ~hand_run_node() {
    holds_writes = false;
    bool stopped = false;
    node->stop([&] { stopped = true; });
    run();
    CHECK(stopped);
  }
  hand_run_node(const hand_run_node&) = delete;
  hand_run_node& operator=(const hand_run_node&) = delete;

  void run() {
    while (actors.run_one() || (!holds_writes && disk.commit() > 0)) {
    }
  }
  void advance(duration by) {
    time.advance(by);
    actors.pass_to(passed_ += by);
    run();
  }

  /// As the entity itself, unless another principal is named.
  template <class Contract, class Command>
  result<runtime::receipt> ask(const std::string& id, Command command, std::optional<std::string> principal = {}) {
    std::optional<result<runtime::receipt>> answer;
    node->entities().ask({.entity = key<Contract>(id),
                          .command = Contract::encode(typename Contract::command_type(std::move(command))),
                          .command_id = {},
                          .from = {.principal = principal.value_or(id), .source = runtime::origin::node},
                          .deadline = {},
                          .expected_version = {}},
                         [&](result<runtime::receipt> got) { answer = std::move(got); });
    run();
    REQUIRE(answer.has_value());
    advance(std::chrono::milliseconds{10});  // the read models rest between two turns
    return *std::move(answer);
  }
  template <class Contract, class Command>
  void tell(const std::string& id, Command command, std::optional<std::string> principal = {}) {
    const auto answer = ask<Contract>(id, std::move(command), std::move(principal));
    const auto said = answer ? std::string() : describe(answer.error());
    REQUIRE_MESSAGE(said.empty(), said);
  }
  template <class Contract>
  typename Contract::state_type look(const std::string& id) {
    std::optional<result<runtime::entity_view>> seen;
    node->entities().view({.entity = key<Contract>(id)},
                          [&](result<runtime::entity_view> got) { seen = std::move(got); });
    run();
    typename Contract::state_type state;
    REQUIRE(seen.has_value());
    REQUIRE(seen->has_value());
    REQUIRE(Contract::decode((*seen)->state, state));
    return state;
  }

  /// What a read model's query says to somebody.
  template <class Answer, class Query>
  Answer answer(const Query& query, const std::string& principal = {}) {
    Answer found;
    bool said = false;
    for (const auto& one : application.queries([&](std::string_view name) { return node->projection_of(name); })) {
      if (one->contract().name() != contract_of(query).name()) continue;
      const auto got = one->answer(encode(query), {{.principal = principal}, time.now()}, entity_key::default_tenant);
      said = got && decode(*got, found);
    }
    REQUIRE(said);
    return found;
  }

  told_clock time;
  std::vector<std::string> notes;  ///< of the sagas and reactions
  sagas::application application;
  storage::memory_disk disk;
  sim::actor_turns actors{1, false};
  storage::store store;
  std::optional<runtime::node> node;
  std::shared_ptr<void> saga_queries;
  std::uint64_t secrets_drawn = 0;
  bool holds_writes = false;  ///< with completion::by_hand: run() leaves disk.commit() to the test

 private:
  template <class Contract>
  static entity_key key(const std::string& id) {
    return entity_key::trusted(entity_key::default_tenant, Contract::reflection().name(), id);
  }

  duration passed_{};
};

}  // namespace bv::test
