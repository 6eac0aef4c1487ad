// Workflows for the engine's tests. A function is run from its start at every resume, and is left by an exception at
// its first new step. Inputs and outputs are plain text.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sagas/engine/core.hpp"
#include "sagas/engine/workflow/replay.hpp"
#include "tests/sagas/engine/shop.hpp"

namespace bv::sagas::testing {

class test_run {
 public:
  /// Ends the function with a new step or an error.
  struct suspension {
    result<workflow_decision> decision;
  };

  test_run(const run::state& state, std::string input, const std::vector<run::outcome>* compensated = nullptr)
      : state_(state), input_(std::move(input)), compensated_(compensated) {}

  replay& updates() { return replay_; }
  bool patched(const std::string& name) { return replay_.patched(state_, name); }
  /// Each call is compensated by a command that quotes its result.
  std::vector<run::outcome> step_with_refunds(step_request request) {
    for (std::size_t i = 0; i < request.calls.size(); ++i) {
      auto& refund = request.compensations.emplace_back(compensation_from_result());
      if (!compensated_ || replay_.position() < state_.history.size()) continue;
      const auto& outcome = compensated_->at(i);
      refund = outcome.fault ? std::nullopt : std::optional(command("bank", "b", "refund " + outcome.body));
    }
    return step(std::move(request));
  }

  [[nodiscard]] const std::string& input() const { return input_; }
  [[nodiscard]] std::uint64_t iteration() const { return state_.iteration; }
  [[nodiscard]] timestamp now() const { return replay_.now(state_); }

  const std::vector<run::outcome>& step(step_request request) {
    request.source = "test:" + std::to_string(replay_.position() + 1);
    const auto record = replay_.next(state_, request);
    if (!record) throw suspension{failure(record.error())};
    if (*record == nullptr) throw suspension{std::move(request)};
    return (*record)->outcomes;
  }
  run::outcome ask(call asked, std::optional<call> compensation = {}) {
    return step({.calls = {std::move(asked)}, .compensations = {std::move(compensation)}}).at(0);
  }
  run::outcome attempt(call asked, std::optional<call> compensation = {}) {
    return step({.calls = {std::move(asked)}, .compensations = {std::move(compensation)}, .returns_faults = true})
        .at(0);
  }
  run::outcome wait(std::vector<std::string> signals, duration limit = {}) {
    return step({.signals = std::move(signals), .until = limit == duration{} ? timestamp{} : now() + limit}).at(0);
  }
  void sleep(duration span) { step({.until = now() + span}); }
  std::string callback(std::string signal) { return step({.callback = std::move(signal)}).at(0).body; }
  void point_of_no_return() { step({.point_of_no_return = true}); }
  [[nodiscard]] result<void> finish() const { return replay_.finish(state_, "test:end"); }

 private:
  const run::state& state_;
  std::string input_;
  const std::vector<run::outcome>* compensated_;
  replay replay_;
};

using test_function = std::function<workflow_decision(test_run&)>;
/// Passes a decision to the engine: at once, later, or not at all.
using decision_courier = std::function<void(result<workflow_decision>, decision_handler)>;

/// Fails the test if the engine reuses it after changing what it has seen.
class test_session final : public workflow_session {
 public:
  test_session(test_function function, decision_courier courier, std::string input)
      : function_(std::move(function)), courier_(std::move(courier)), input_(std::move(input)) {}

  void resume(const run::state& state, decision_handler done) override {
    REQUIRE(state.history.size() == state.current);
    REQUIRE(seen_.size() <= state.history.size());
    for (std::size_t i = 0; i < state.history.size(); ++i) {
      const std::pair ended{state.history[i].outcomes, state.steps[i].finished_at};
      if (i == seen_.size()) seen_.push_back(ended);
      REQUIRE((seen_[i] == ended));
    }
    courier_ ? courier_(decide(state), std::move(done)) : done(decide(state));
  }

  void plan_compensation(const run::state& before, const std::vector<run::outcome>& outcomes,
                         decision_handler done) override {
    done(decide(before, &outcomes));
  }

 private:
  result<workflow_decision> decide(const run::state& state,
                                   const std::vector<run::outcome>* compensated = nullptr) const {
    test_run run(state, input_, compensated);
    result<workflow_decision> decision;
    try {
      decision = function_(run);
      BV_TRY(run.finish());
    } catch (const test_run::suspension& suspended) {
      decision = suspended.decision;
    }
    if (decision) std::visit([&](auto& chosen) { chosen.update = run.updates().update(); }, *decision);
    return decision;
  }

  test_function function_;
  decision_courier courier_;
  std::string input_;
  std::vector<std::pair<std::vector<run::outcome>, timestamp>> seen_;
};

struct test_workflow final : workflow {
  test_workflow(test_function body, decision_courier by) : function(std::move(body)), courier(std::move(by)) {}
  [[nodiscard]] std::unique_ptr<workflow_session> open(const entity_key&, saga_input input) const override {
    return std::make_unique<test_session>(function, courier, *static_cast<const std::string*>(input.get()));
  }
  test_function function;
  decision_courier courier;
};

/// Accepts every input but "invalid". As JSON, an input is in double quotes.
inline definition workflow_of(std::string name, test_function function, std::uint32_t version = 1,
                              decision_courier courier = {}) {
  definition made{.name = std::move(name), .version = version, .deadline = {}};
  made.function = std::make_shared<test_workflow>(std::move(function), std::move(courier));
  made.decode_input = [](bytes_view input) -> result<saga_input> {
    if (input == "invalid") return failure(error_kind::invalid, "wrong_type", "not an input");
    return saga_input(std::make_shared<std::string>(input));
  };
  made.input_to_json = [](bytes_view input) { return '"' + std::string(input) + '"'; };
  made.input_from_json = [](std::string_view json) -> result<bytes> {
    if (json.size() < 2 || json.front() != '"') return failure(error_kind::invalid, "wrong_type", "not a string");
    return bytes(json.substr(1, json.size() - 2));
  };
  return made;
}

/// Starts the run NAME-1.
inline void start_workflow(saga_world& world, const std::string& name, const std::string& input = {},
                           const std::string& owner = {}) {
  REQUIRE(world.tell(name + "-1", run::start{.definition = name, .input = input, .owner = owner}));
}

inline call child_run(std::string name, std::string id, std::string input = {}) {
  return {call::target::saga, std::move(name), std::move(id), std::move(input)};
}

/// Rejects the calls with that body, and accepts all others.
inline script rejecting(const std::string& body) {
  return [body](const seen_call& call) { return call.body == body ? reaction::refuse("no_way") : reaction::ok(); };
}

inline std::string code_of(const result<runtime::receipt>& response) { return response ? "" : response.error().code; }

/// "parked saga_diverged", or "completed OUTPUT".
inline std::string ending_of(const saga_world& world, const std::string& id) {
  const auto& state = world.saga(id);
  const auto detail = state.fault ? state.fault->code : state.output.value_or("");
  return std::string(to_string(state.status)) + (detail.empty() ? "" : " " + detail);
}

/// Runs `scenario(world, settle)` once without a crash, and once for a crash before each turn. `settle()` runs the world
/// until it is quiet, or for `limit` if that is not zero.
template <class Scenario>
void with_a_crash_at_each_turn(const std::vector<definition>& definitions, Scenario scenario) {
  int turns = 0;
  for (int crash_at = -1; crash_at < turns; ++crash_at) {
    CAPTURE(crash_at);
    saga_world world(definitions);
    int turn = 0;
    scenario(world, [&](duration limit = {}) {
      for (const auto end = world.now() + limit; limit == duration{} || world.now() < end;) {
        if (turn++ == crash_at) world.crash();
        if (!world.step()) break;
      }
    });
    if (crash_at < 0) turns = turn;
  }
}

template <class Event>
std::size_t count_events(const saga_world& world, const std::string& id) {
  const auto is_one = [](const run::event& event) { return std::holds_alternative<Event>(event); };
  return static_cast<std::size_t>(std::ranges::count_if(world.history(id), is_one));
}

}  // namespace bv::sagas::testing
