// Workflows that continue with a new input.
#include <doctest/doctest.h>

#include "tests/runtime/no_facts.hpp"
#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

/// Makes the call once in each of `count` iterations.
test_function repeating(const call& asked, std::uint64_t count) {
  return [=](test_run& run) -> workflow_decision {
    const auto outcome = run.ask(asked);
    if (run.iteration() + 1 == count) return workflow_result{outcome.body};
    return workflow_continuation{"round " + std::to_string(run.iteration() + 1)};
  };
}

TEST_CASE("workflow loop: each iteration has its own command ids, and a repeated start is still recognized") {
  saga_world world({workflow_of("loop", repeating(command("rider", "ada", "bill"), 3))});
  start_workflow(world, "loop", "first");
  world.run_until_quiet();
  CHECK(world.effects().size() == 3);
  CHECK(world.calls().back().id == "loop-1#2:0.0a");
  CHECK(world.engine().measured.continuations.value() == 2);
  CHECK(code_of(world.tell("loop-1", run::start{.definition = "loop", .input = "first"})).empty());
  CHECK(code_of(world.tell("loop-1", run::start{.definition = "loop", .input = "round 2"})) == "saga_exists");
}

TEST_CASE("workflow loop: many iterations join the same child, and the parent remembers no ids for them") {
  saga_world world({workflow_of("loop", repeating(child_run("child", "1"), 100)),
                    workflow_of("child", [](test_run&) { return workflow_result{"42"}; })});
  start_workflow(world, "loop");
  world.run_until_quiet();
  CHECK(ending_of(world, "loop-1") == "completed 42");
  CHECK(world.saga("child-1").followers.size() == 1);
  CHECK(world.remembered_ids("loop-1") == 1);
}

TEST_CASE("workflow loop: many iterations give up waiting for the same child") {
  const auto poll = [](test_run& run) -> workflow_decision {
    const auto& ended = run.step({.calls = {child_run("child", "1")}, .returns_faults = true, .timeout = 1min}).at(0);
    if (ended.fault && ended.fault->code == "step_timeout") return workflow_continuation{};
    return workflow_result{ended.name + " in iteration " + std::to_string(run.iteration())};
  };
  saga_world world({workflow_of("loop", poll), workflow_of("child", [](test_run& run) {
                      run.sleep(40min + 30s);
                      return workflow_result{};
                    })});
  start_workflow(world, "loop");
  world.run_until_quiet();
  CHECK(ending_of(world, "loop-1") == "completed completed in iteration 40");
}

TEST_CASE("workflow loop: a continuation drops the compensations and the point of no return") {
  saga_world world({workflow_of("loop", [](test_run& run) {
    const auto month = std::to_string(run.iteration());
    run.ask(command("rider", "ada", "hold " + month), command("rider", "ada", "release " + month));
    run.sleep(1h);
    run.point_of_no_return();
    return workflow_continuation{};
  })});
  start_workflow(world, "loop");
  world.run_for(90min);
  REQUIRE(world.tell("loop-1", run::cancel{}));
  world.run_until_quiet();
  CHECK(world.effects() == strings{"rider/ada: hold 0", "rider/ada: hold 1", "rider/ada: release 1"});
}

TEST_CASE("workflow loop: a loop without a step, or with an invalid input, is parked") {
  saga_world world({workflow_of("spin",
                                [](test_run& run) {
                                  run.step({});
                                  return workflow_continuation{};
                                }),
                    workflow_of("typo", [](test_run& run) {
                      run.sleep(1s);
                      return workflow_continuation{"invalid"};
                    })});
  start_workflow(world, "spin");
  start_workflow(world, "typo");
  world.run_until_quiet();
  CHECK(ending_of(world, "spin-1") == "parked saga_loop_without_step");
  CHECK(ending_of(world, "typo-1") == "parked saga_input_invalid");
}

TEST_CASE("workflow loop: it moves to the newest version at an iteration's end, if its input is valid there") {
  const auto billing = [](std::uint32_t version) {
    return workflow_of(
        "loop",
        [version](test_run& run) {
          run.sleep(1h);
          run.ask(command("rider", "ada", "v" + std::to_string(version) + " " + run.input()));
          return workflow_continuation{run.input()};
        },
        version);
  };
  auto newer = billing(2);
  std::string expected = "rider/ada: v1 plan";
  SUBCASE("valid") {
    newer.input_from_json = [](std::string_view json) { return "converted " + bytes(json); };
    expected = "rider/ada: v2 converted \"plan\"";
  }
  SUBCASE("invalid") {
    newer.input_from_json = [](std::string_view) { return bytes("invalid"); };
  }
  SUBCASE("dormant") { newer.dormant = true; }
  saga_world world({billing(1)});
  start_workflow(world, "loop", "plan");
  world.run_for(1min);
  world.install({billing(1), newer});
  world.crash();
  world.run_for(2h);
  CHECK(world.effects() == strings{"rider/ada: v1 plan", expected});
}

TEST_CASE("workflow loop: after 100,000 iterations the state is as small as after 200") {
  const definitions known({workflow_of("loop", {})});
  const auto self = entity_key::trusted("default", "saga", "loop-1");
  const test::no_facts facts;
  run::state state;
  std::size_t events = 0;
  const auto apply = [&](const run::command& cmd) {
    events += decide(known, state, cmd, {{1}, self, 0, {}, {}, 0, facts}).value().size();
  };
  apply(run::start{.definition = "loop"});
  std::size_t size_at_200 = 0;
  while (state.iteration < 100'000) {
    const auto iteration = state.iteration;
    const run::plan_step next{"callback", {.callback = std::to_string(1'000'000 + iteration)}};
    apply(run::advance{.based_on = state.progress, .proposal = next});
    const run::finished done{.secret_hash = std::to_string(1'000'000 + iteration)};
    apply(run::advance{.based_on = state.progress, .finished = {done}, .proposal = run::continue_run{}});
    if (state.iteration != iteration + 1) FAIL("iteration ", iteration, " did not end");
    if (state.iteration == 200) size_at_200 = run::contract::encode(state).size();
  }
  CHECK(events == 1 + 4 * 100'000);
  CHECK(run::contract::encode(state).size() == size_at_200);
  CHECK(state.callbacks.size() == callbacks_kept_max);
  CHECK(state.history.empty());
  CHECK(run::contract::reflection().snapshot_every() <= 100);
}

}  // namespace
}  // namespace bv::sagas::testing
