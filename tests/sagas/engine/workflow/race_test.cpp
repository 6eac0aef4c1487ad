// covers: sagas/engine/step_run.cpp
#include <doctest/doctest.h>

#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

/// Its output says how the race has ended. With the input "reject", it then compensates.
definition racing(std::vector<call> calls) {
  return workflow_of("race", [calls = std::move(calls)](test_run& run) -> workflow_decision {
    step_request race{.calls = calls, .signals = {"stop"}, .until = run.now() + 3s, .race = true};
    for (const auto& asked : calls) race.compensations.emplace_back(command("undo", asked.id, "undo " + asked.body));
    const auto end = run.step(race).back();
    run.ask(command("log", "l", "after"));
    if (run.input() == "reject") return workflow_rejection{"no", ""};
    if (end.version > 0) return workflow_result{"call " + std::to_string(end.version)};
    return workflow_result{end.fault ? end.fault->code : end.name.empty() ? "time" : end.name + " " + end.body};
  });
}

/// The body of a call says how it is answered.
reaction respond_as_told(const seen_call& call) {
  if (call.body == "refuse") return reaction::refuse("no_way");
  if (call.body == "fail") return reaction::fail();
  if (call.body == "hang") return reaction::act_and_hang();
  return {bytes(), call.body == "slow" ? duration{2s} : duration{1ms}};
}

std::vector<call> told_to(const strings& bodies) {
  std::vector<call> calls;
  for (const auto& body : bodies) calls.push_back(command("quote", std::to_string(calls.size()), body));
  return calls;
}

TEST_CASE("race: the first successful call wins, or the time, or the failure of all calls") {
  for (const auto& [bodies, ending] :
       std::vector<std::pair<strings, std::string>>{{{"hang", "quick"}, "call 2"},
                                                    {{"refuse", "hang", "quick"}, "call 3"},
                                                    {{"hang"}, "time"},
                                                    {{"refuse", "refuse"}, "no_way"},
                                                    {{"refuse", "hang"}, "time"}})
    with_a_crash_at_each_turn({racing(told_to(bodies))}, [ending = ending](auto& world, auto settle) {
      world.participants = respond_as_told;
      start_workflow(world, "race");
      settle();
      CHECK(ending_of(world, "race-1") == "completed " + ending);
    });
}

TEST_CASE("race: the run goes on without waiting for the losers") {
  saga_world world({racing(told_to({"slow", "quick"}))});
  world.participants = respond_as_told;
  start_workflow(world, "race");
  world.run_for(1s);
  CHECK(ending_of(world, "race-1") == "completed call 2");
  world.run_until_quiet();
  CHECK(world.saga("race-1").history[0].outcomes[0].fault.value().code == "race_lost");
}

TEST_CASE("race: a signal wins against a call in flight, and is consumed") {
  saga_world world({racing(told_to({"slow"}))});
  world.participants = respond_as_told;
  start_workflow(world, "race");
  world.run_for(1s);
  REQUIRE(world.tell("race-1", run::receive{"stop", "now"}));
  world.run_for(100ms);
  CHECK(ending_of(world, "race-1") == "completed stop now");
  CHECK(world.saga("race-1").signals.empty());
}

TEST_CASE("race: a pending signal wins before any call is sent, so none is compensated") {
  saga_world world({racing(told_to({"quick"}))});
  REQUIRE(world.tell("race-1", run::receive{"stop", ""}));
  start_workflow(world, "race", "reject");
  world.run_until_quiet();
  CHECK(world.effects() == strings{"log/l: after"});
}

TEST_CASE("race: losers are compensated, but rejected calls are not") {
  for (const auto& bodies : {strings{"refuse", "hang", "slow"}, strings{"hang"}}) {
    saga_world world({racing(told_to(bodies))});
    world.participants = respond_as_told;
    start_workflow(world, "race", "reject");
    world.run_until_quiet();
    CHECK(world.status("race-1") == run::status::compensated);
    CHECK(world.times_called("undo hang") == 1);
    CHECK(world.times_called("undo refuse") == 0);
  }
}

TEST_CASE("race: a child wins after another call has used up its attempts") {
  const auto parent = [](test_run& run) {
    const auto& ended = run.step(
        {.calls = {command("quote", "q", "fail"), child_run("child", "slow", "2"), child_run("child", "quick", "1")},
         .retry = no_retry(),
         .race = true});
    return workflow_result{std::to_string(ended.back().version) + " " + ended[0].fault.value().code};
  };
  const auto child = [](test_run& run) { return run.sleep(std::stoi(run.input()) * 1h), workflow_result{}; };
  with_a_crash_at_each_turn({workflow_of("race", parent), workflow_of("child", child)}, [](auto& world, auto settle) {
    world.participants = respond_as_told;
    start_workflow(world, "race");
    settle();
    CHECK(ending_of(world, "race-1") == "completed 3 out_of_order");
  });
}

}  // namespace
}  // namespace bv::sagas::testing
