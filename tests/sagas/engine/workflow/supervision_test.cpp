// covers: sagas/engine/decisions/restart_count.hpp
// covers: sagas/engine/decisions/children.cpp sagas/engine/supervisor/supervisor_children.cpp
#include <doctest/doctest.h>

#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

call supervised(std::string name, supervision policy) {
  auto child = child_run(std::move(name), "1");
  child.child = policy;
  return child;
}

/// Fails in its first iterations, after an effect that it compensates.
definition failing_child(std::uint64_t failures) {
  return workflow_of("child", [=](test_run& run) -> workflow_decision {
    const auto attempt = std::to_string(run.iteration());
    run.ask(command("van", "v", "load " + attempt), command("van", "v", "unload " + attempt));
    if (run.iteration() < failures) return workflow_rejection{"no_courier", "nobody came"};
    return workflow_result{attempt};
  });
}

definition waiting_child() {
  return workflow_of("child", [](test_run& run) { return workflow_result{run.wait({"done"}).body}; });
}

definition supervising_parent(supervision policy, bool rejects = false) {
  return workflow_of("parent", [=](test_run& run) -> workflow_decision {
    run.ask(command("stock", "s", "take"), command("stock", "s", "return"));
    const auto child = run.ask(supervised("child", policy));
    if (rejects) return workflow_rejection{"changed_mind", ""};
    return workflow_result{child.name + child.body};
  });
}

TEST_CASE("supervision: a failed child runs again under its ID, with each effect once") {
  with_a_crash_at_each_turn({supervising_parent({.restarts_max = 2}), failing_child(2)}, [](auto& world, auto settle) {
    start_workflow(world, "parent");
    settle();
    CHECK(ending_of(world, "parent-1") == "completed completed2");
    CHECK(world.saga("child-1").restarts == 2);
    CHECK(world.saga("child-1").parent == "parent-1");
    CHECK(world.effects() == strings{"stock/s: take", "van/v: load 0", "van/v: unload 0", "van/v: load 1",
                                     "van/v: unload 1", "van/v: load 2"});
  });
}

TEST_CASE("supervision: a restart survives the loss of any response between the runs") {
  for (int lost = 0; lost < 40; ++lost) {
    CAPTURE(lost);
    saga_world world({supervising_parent({.restarts_max = 2}), failing_child(2)});
    int responses = 0;
    world.loses_answer = [&](const runtime::command_request&) { return responses++ == lost; };
    start_workflow(world, "parent");
    world.run_until_quiet();
    CHECK(ending_of(world, "parent-1") == "completed completed2");
    CHECK(count_events<run::child_restarted>(world, "parent-1") == 2);
  }
}

TEST_CASE("supervision: a step list is restarted too") {
  const auto parent = [](test_run& run) {
    auto child = to_saga("sale", "s1", basket{"s1", {"apple"}});
    child.child.restarts_max = 1;
    return workflow_result{run.ask(child).name};
  };
  saga_world world({workflow_of("parent", parent), sale()});
  world.add_service("bank");
  int charges = 0;
  world.participants = [&](const seen_call& call) {
    return call.body.starts_with("charge") && ++charges == 1 ? reaction::refuse("declined") : reaction::ok();
  };
  start_workflow(world, "parent");
  world.run_until_quiet();
  CHECK(ending_of(world, "parent-1") == "completed completed");
  CHECK(world.times_called("reserve") == 2);
}

TEST_CASE("supervision: after the last restart, the parent compensates, proceeds or escalates") {
  for (const auto& [policy, ending] : {std::pair{child_failure::compensate, "compensated no_courier"},
                                       std::pair{child_failure::proceed, "completed compensated"},
                                       std::pair{child_failure::escalate, "parked no_courier"}})
    with_a_crash_at_each_turn({supervising_parent({.restarts_max = 1, .on_failure = policy}), failing_child(9)},
                              [policy = policy, ending = ending](auto& world, auto settle) {
                                start_workflow(world, "parent");
                                settle();
                                CHECK(ending_of(world, "parent-1") == ending);
                                CHECK(world.saga("child-1").restarts == 1);
                                CHECK((world.times_called("return") > 0) == (policy == child_failure::compensate));
                              });
}

TEST_CASE("supervision: an operator restarts an escalated child, supplies its output or compensates the parent") {
  saga_world world({supervising_parent({.on_failure = child_failure::escalate}), failing_child(1)});
  start_workflow(world, "parent");
  world.run_until_quiet();
  REQUIRE(world.status("parent-1") == run::status::parked);
  std::string ending;
  SUBCASE("redrive") {
    REQUIRE(world.tell("parent-1", run::redrive{}));
    ending = "completed completed1";
  }
  SUBCASE("supply") {
    REQUIRE(world.tell("parent-1", run::supply{"by hand", "7"}));
    ending = "completed completed7";
  }
  SUBCASE("compensate") {
    REQUIRE(world.tell("parent-1", run::compensate{"give up"}));
    ending = "cancelled cancelled";
  }
  world.run_until_quiet();
  CHECK(ending_of(world, "parent-1") == ending);
}

TEST_CASE("supervision: a child that an operator has cancelled is not restarted") {
  saga_world world({supervising_parent({.restarts_max = 3}), waiting_child()});
  start_workflow(world, "parent");
  world.run_until_quiet();
  REQUIRE(world.tell("child-1", run::cancel{"stop"}));
  world.run_until_quiet();
  CHECK(world.status("parent-1") == run::status::compensated);
  CHECK(world.saga("child-1").restarts == 0);
}

TEST_CASE("supervision: a signal for a child between two restarts is retried, until no restart is left") {
  const auto child = [](test_run& run) { return workflow_rejection{run.wait({"result"}).body, ""}; };
  const auto parent = [](test_run& run) {
    run.step({.calls = {supervised("child", {.restarts_max = 1})}, .retry = linear(20s, 1)});
    return workflow_result{};
  };
  const auto sender = [](test_run& run) {
    run.step({.calls = {to<run::contract>("child-1", run::receive{"result", "second"})}, .retry = no_retry()});
    return workflow_result{};
  };
  saga_world world({workflow_of("parent", parent), workflow_of("child", child), workflow_of("sender", sender)});
  start_workflow(world, "parent");
  world.run_for(1s);
  REQUIRE(world.tell("child-1", run::receive{"result", "first"}));
  world.run_for(1s);
  CHECK(code_of(world.tell("child-1", run::cancel{})) == "saga_restarting");
  start_workflow(world, "sender");
  world.run_for(1min);
  CHECK(ending_of(world, "parent-1") == "compensated second");
  CHECK(code_of(world.tell("child-1", run::receive{"result", "third"})) == "saga_over");
}

TEST_CASE("supervision: the restart of one child does not disturb its sibling") {
  const auto parent = [](test_run& run) {
    const auto& ended = run.step({.calls = {child_run("slow", "1"), supervised("child", {.restarts_max = 1})}});
    return workflow_result{ended[0].body + ended[1].body};
  };
  const auto slow = [](test_run& run) { return run.sleep(1h), workflow_result{"5"}; };
  with_a_crash_at_each_turn({workflow_of("parent", parent), workflow_of("slow", slow), failing_child(1)},
                            [](auto& world, auto settle) {
                              start_workflow(world, "parent");
                              settle();
                              CHECK(ending_of(world, "parent-1") == "completed 51");
                            });
}

TEST_CASE("supervision: the end of the parent cancels a running child according to its policy") {
  struct expectation {
    parent_end policy;
    bool parent_rejects;
    run::status child;
  };
  for (const auto& expected : {expectation{parent_end::cancel_if_compensated, false, run::status::running},
                               expectation{parent_end::cancel_if_compensated, true, run::status::cancelled},
                               expectation{parent_end::cancel, false, run::status::cancelled},
                               expectation{parent_end::cancel, true, run::status::cancelled},
                               expectation{parent_end::abandon, false, run::status::running},
                               expectation{parent_end::abandon, true, run::status::running}}) {
    const auto parent = supervising_parent({.on_parent_end = expected.policy, .waits = false}, expected.parent_rejects);
    with_a_crash_at_each_turn({parent, waiting_child()}, [&](auto& world, auto settle) {
      start_workflow(world, "parent");
      settle();
      CHECK(is_over(world.status("parent-1")));
      CHECK_FALSE(is_active(world.saga("parent-1")));
      CHECK(world.status("child-1") == expected.child);
      CHECK(world.saga("child-1").parent == "parent-1");
    });
  }
}

TEST_CASE("supervision: a continuation cancels 50 children before the next iteration begins") {
  const auto parent = [](test_run& run) -> workflow_decision {
    if (run.iteration() == 1) return workflow_result{run.ask(to_end_of("child", "49")).name};
    step_request starts;
    for (int i = 0; i < 50; ++i)
      starts.calls.emplace_back(child_run("child", std::to_string(i))).child = {.on_parent_end = parent_end::cancel,
                                                                                .waits = false};
    run.step(starts);
    return workflow_continuation{};
  };
  saga_world world({workflow_of("parent", parent), waiting_child()});
  start_workflow(world, "parent");
  world.run_until_quiet();
  CHECK(ending_of(world, "parent-1") == "completed cancelled");
  for (int i = 0; i < 50; ++i) CHECK(world.status("child-" + std::to_string(i)) == run::status::cancelled);
}

TEST_CASE("supervision: a failure policy for a child that is not awaited parks the run") {
  saga_world world({supervising_parent({.restarts_max = 1, .waits = false}), waiting_child()});
  start_workflow(world, "parent");
  world.run_until_quiet();
  CHECK(ending_of(world, "parent-1") == "parked saga_step_invalid");
}

}  // namespace
}  // namespace bv::sagas::testing
