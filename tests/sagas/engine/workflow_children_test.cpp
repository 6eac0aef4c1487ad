// Children that outlive a step, share an ID or wait for their parent.
#include <doctest/doctest.h>

#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

/// Takes a lock, makes the call, and returns.
definition locking(const std::string& name, const call& asked) {
  return workflow_of(name, [=](test_run& run) {
    run.ask(command("lock", name, "take"), command("lock", name, "release"));
    run.ask(asked);
    return workflow_result{};
  });
}

TEST_CASE("workflow children: a child that waits for its parent is rejected, and both compensate") {
  for (const auto& wait : {child_run("a", "1"), to_end_of("a", "1")}) {
    saga_world world({locking("a", child_run("b", "1")), locking("b", wait)});
    start_workflow(world, "a");
    world.run_until_quiet();
    CHECK(ending_of(world, "a-1") == "compensated saga_awaits_itself");
    CHECK(ending_of(world, "b-1") == "compensated saga_awaits_itself");
    CHECK(world.effects() == strings{"lock/a: take", "lock/b: take", "lock/b: release", "lock/a: release"});
  }
}

TEST_CASE("workflow children: two runs that start to wait for each other at the same time both end") {
  saga_world world({locking("a", child_run("b", "1")), locking("b", child_run("a", "1"))});
  start_workflow(world, "a");
  start_workflow(world, "b");
  world.run_until_quiet();
  CHECK(ending_of(world, "a-1") == "compensated saga_awaits_itself");
  CHECK(ending_of(world, "b-1") == "compensated saga_awaits_itself");
}

TEST_CASE("workflow children: a child can cancel its parent") {
  saga_world world({locking("a", child_run("b", "1")), locking("b", to_cancel("a", "1", "no"))});
  start_workflow(world, "a");
  world.run_until_quiet();
  CHECK(world.status("a-1") == run::status::cancelled);
  CHECK(world.status("b-1") == run::status::cancelled);
}

TEST_CASE("workflow children: a child outlives a timed-out wait and a continuation, and can await its parent") {
  const auto parent = [](test_run& run) -> workflow_decision {
    if (run.iteration() == 1) return workflow_result{};
    run.step({.calls = {child_run("b", "1")}, .returns_faults = true, .timeout = 1min});
    return workflow_continuation{};
  };
  saga_world world({workflow_of("a", parent), locking("b", to_end_of("a", "1"))});
  start_workflow(world, "a");
  world.run_until_quiet();
  CHECK(ending_of(world, "a-1") == "completed");
  CHECK(ending_of(world, "b-1") == "completed");
}

TEST_CASE("workflow children: an ID runs once, and is rejected with another input") {
  const auto parent = [](test_run& run) {
    run.ask(child_run("b", "1"));
    run.ask(child_run("b", "1"));
    return workflow_result{run.attempt(child_run("b", "1", "other")).fault.value().code};
  };
  saga_world world({workflow_of("a", parent), locking("b", command("mail", "m", "send"))});
  start_workflow(world, "a");
  world.run_until_quiet();
  CHECK(ending_of(world, "a-1") == "completed saga_exists");
  CHECK(world.effects() == strings{"lock/b: take", "mail/m: send"});
}

TEST_CASE("workflow children: discarding one run ends a longer cycle that was cancelled") {
  saga_world world(
      {locking("a", child_run("b", "1")), locking("b", child_run("c", "1")), locking("c", child_run("a", "1"))});
  start_workflow(world, "a");
  world.run_until_quiet();
  CHECK(code_of(world.tell("c-1", run::discard{"cycle"})) == "saga_not_parked");
  REQUIRE(world.tell("a-1", run::cancel{}));
  world.run_until_quiet();
  REQUIRE(world.status("a-1") == run::status::compensating);
  REQUIRE(world.tell("c-1", run::discard{"cycle"}));
  world.run_until_quiet();
  CHECK(world.status("c-1") == run::status::discarded);
  CHECK(world.status("a-1") == run::status::cancelled);
  CHECK(world.effects() ==
        strings{"lock/a: take", "lock/b: take", "lock/c: take", "lock/b: release", "lock/a: release"});
}

TEST_CASE("workflow children: a compensation that waits for no saga cannot be discarded") {
  saga_world world({locking("a", command("mail", "m", "send"))});
  world.participants = [](const seen_call& call) {
    if (call.body == "release") return reaction::hang();
    return call.body == "send" ? reaction::refuse("no_way") : reaction::ok();
  };
  start_workflow(world, "a");
  world.run_for(1s);
  REQUIRE(world.status("a-1") == run::status::compensating);
  CHECK(code_of(world.tell("a-1", run::discard{"impatient"})) == "saga_not_parked");
}

}  // namespace
}  // namespace bv::sagas::testing
