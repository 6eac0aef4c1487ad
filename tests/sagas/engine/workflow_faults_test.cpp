// Workflows whose function is wrong, changed, slow or unreachable.
#include <doctest/doctest.h>

#include <stdexcept>

#include "sagas/engine/dead_letter.hpp"
#include "sagas/engine/workflow/plan.hpp"
#include "sagas/engine/workflow/replay.hpp"
#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

/// Takes a bike, waits, and charges past the point of no return.
definition hire(const std::string& bike, const std::string& charge, const std::string& rider = "ada") {
  return workflow_of("hire", [=](test_run& run) {
    run.ask(command("bike", bike, "take"), command("bike", bike, "give back"));
    run.wait({"returned"});
    run.step({.calls = {command("rider", rider, charge), command("mail", "m", "thank")}, .point_of_no_return = true});
    return workflow_result{};
  });
}

struct hire_world {
  hire_world() {
    world.participants = rejecting("wrong amount");
    start_workflow(world, "hire");
    world.run_until_quiet();
  }
  std::string after(const run::command& cmd, std::vector<definition> deployed) {
    world.install(std::move(deployed));
    world.crash();
    REQUIRE(world.tell("hire-1", cmd));
    world.run_until_quiet();
    return ending_of(world, "hire-1");
  }
  saga_world world{{hire("b1", "charge")}};
  const run::receive returned{"returned", ""};
};

TEST_CASE_FIXTURE(hire_world, "workflow: a changed function parks before any call, and a redrive finishes the run") {
  CHECK(after(returned, {hire("b2", "charge")}) == "parked saga_diverged");
  CHECK(world.saga("hire-1").fault.value().message.starts_with(
      "step 1 was 'bike/b1' at test:1, but the function now requests 'bike/b2' at test:1"));
  CHECK(world.engine().measured.parked.value() == 1);
  CHECK(after(run::redrive{}, {workflow_of("hire", [](test_run&) { return workflow_result{}; })}) ==
        "parked saga_diverged");
  CHECK(after(run::redrive{}, {}) == "parked saga_definition_unknown");
  CHECK(after(run::redrive{}, {saga<basket>("hire", version{1}).step("a").call(place)}) == "parked saga_steps_changed");
  const auto throwing = workflow_of("hire", [](test_run&) -> workflow_decision { throw std::runtime_error("bug"); });
  CHECK(after(run::redrive{}, {throwing}) == "parked handler_failed");
  CHECK(world.effects() == strings{"bike/b1: take"});
  CHECK(after(run::redrive{}, {hire("b1", "charge")}) == "completed");
  CHECK(world.effects() == strings{"bike/b1: take", "rider/ada: charge", "mail/m: thank"});
}

TEST_CASE_FIXTURE(hire_world, "workflow: a redrive sends a rejected call with its corrected body under a new id") {
  CHECK(after(returned, {hire("b1", "wrong amount")}) == "parked no_way");
  CHECK(after(run::redrive{}, {hire("b1", "charge", "bob")}) == "parked saga_diverged");
  CHECK(after(run::redrive{}, {hire("b1", "charge")}) == "completed");
  CHECK(world.effects() == strings{"bike/b1: take", "mail/m: thank", "rider/ada: charge"});
  CHECK(std::ranges::count(world.calls(), "hire-1#2.0a.1", &seen_call::id) == 1);
}

TEST_CASE_FIXTURE(hire_world, "workflow: a redrive after a restart does not repeat a call that succeeded") {
  world.participants = rejecting("thank");
  CHECK(after(returned, {hire("b1", "charge")}) == "parked no_way");
  world.participants = rejecting("nothing");
  CHECK(after(run::redrive{}, {hire("b1", "charge")}) == "completed");
  CHECK(world.times_called("charge") == 1);
}

TEST_CASE_FIXTURE(hire_world, "workflow: a rejected compensation parks, and is redriven or discarded") {
  world.participants = rejecting("give back");
  CHECK(after(run::cancel{}, {}) == "parked cancelled");
  SUBCASE("redrive") {
    world.participants = rejecting("nothing");
    CHECK(after(run::redrive{}, {}) == "cancelled cancelled");
    CHECK(world.effects() == strings{"bike/b1: take", "bike/b1: give back"});
  }
  SUBCASE("discard") { CHECK(after(run::discard{"by hand"}, {}) == "discarded cancelled"); }
}

std::string ending_after(test_function function) {
  saga_world world({workflow_of("w", std::move(function))});
  start_workflow(world, "w");
  world.run_until_quiet();
  return ending_of(world, "w-1");
}

std::string ending_of_decision(const workflow_decision& decision) {
  return ending_after([&](test_run&) { return decision; });
}

TEST_CASE("workflow: a long error message is shortened at the end of a character") {
  const auto start = "ошибка" + std::string(1987, '.');  // one byte below the limit
  CHECK(to_fault(failure(error_kind::internal, "failed", start + "я").value(), "step").message == start);
}

TEST_CASE("workflow: a signature that is shortened within a character keeps its stored form") {
  const std::string dots(188, '.');
  CHECK(signature_of({.signals = {"я" + dots + "я"}}).starts_with("wait for ??" + dots + "?... "));
}

TEST_CASE("workflow: a step's default name is shortened at the end of a character") {
  const std::string dots(188, '.');
  CHECK(default_name_of({.signals = {"я" + dots + "я"}}).starts_with("wait for я" + dots + "... "));
  for (const auto& signal : {dots, dots + dots})
    CHECK(default_name_of({.signals = {signal}}) == signature_of({.signals = {signal}}));
}

TEST_CASE("workflow: a decision that cannot be stored parks the run") {
  const auto take = command("bike", "b1", "take");
  CHECK(ending_of_decision(step_request{.signals = {"two words"}}) == "parked saga_step_invalid");
  CHECK(ending_of_decision(step_request{.calls = {take}, .signals = {"go"}}) == "parked saga_step_invalid");
  CHECK(ending_of_decision(step_request{.calls = {take}, .compensations = {take, take}}) == "parked saga_step_invalid");
  CHECK(ending_of_decision(step_request{.calls = {command("bike", "\xff", "take")}}) == "parked saga_step_invalid");
  CHECK(ending_of_decision(step_request{.calls = std::vector(calls_per_step_max + 1, take)}) ==
        "parked saga_step_too_wide");
  CHECK(ending_of_decision(
            step_request{.calls = {command("bike", "b1", bytes(saga_settings().step_size_bytes_max(), 'x'))}}) ==
        "parked saga_step_too_large");
  CHECK(ending_of_decision(workflow_result{std::string(saga_settings().response_size_bytes_max() + 1, '1')}) ==
        "parked saga_output_invalid");
  CHECK(ending_of_decision(workflow_rejection{"sold_out", "\xff"}) == "compensated sold_out");
  CHECK(ending_of_decision(workflow_rejection{"", "no code"}) == "parked handler_failed");
}

TEST_CASE("workflow: a run cannot wait for itself") {
  CHECK(ending_of_decision(step_request{.calls = {child_run("w", "1")}}) == "compensated saga_awaits_itself");
  CHECK(ending_of_decision(step_request{.calls = {to_end_of("w", "1")}}) == "compensated saga_awaits_itself");
}

TEST_CASE("workflow: an undeclared service parks the run until it is declared") {
  saga_world world({workflow_of("w", [](test_run& run) {
    run.attempt(request("bank", "charge"));
    return workflow_result{};
  })});
  start_workflow(world, "w");
  world.run_until_quiet();
  CHECK(ending_of(world, "w-1") == "parked service_unknown");
  world.add_service("bank");
  world.crash();
  REQUIRE(world.tell("w-1", run::redrive{}));
  world.run_until_quiet();
  CHECK(world.effects() == strings{"bank: charge"});
}

TEST_CASE("workflow: a waiting or parked child is cancelled before its parent compensates it") {
  const auto child = [](test_run& run) {
    run.ask(command("rider", "ada", "hold"), command("rider", "ada", "release"));
    if (run.input() == "bug") throw std::runtime_error("bug");
    run.sleep(1h);
    run.ask(command("rider", "ada", "charge"));
    return workflow_result{};
  };
  const auto parent = [](test_run& run) {
    run.ask(child_run("child", "1", run.input()), command("rider", "ada", "refund"));
    return workflow_result{};
  };
  for (const auto* input : {"", "bug"}) {
    saga_world world({workflow_of("child", child), workflow_of("parent", parent)});
    start_workflow(world, "parent", input);
    world.run_for(1min);
    REQUIRE(world.tell("parent-1", run::cancel{}));
    world.run_until_quiet();
    CHECK(world.status("parent-1") == run::status::cancelled);
    CHECK(world.status("child-1") == run::status::cancelled);
    CHECK(world.effects() == strings{"rider/ada: hold", "rider/ada: release", "rider/ada: refund"});
  }
}

TEST_CASE("workflow: results and histories that are too large park the run") {
  const call large_query{call::target::query, "Echo", {}, bytes(200'000, 'x')};
  CHECK(ending_after([&](test_run& run) -> workflow_decision {
          for (;;) run.ask(large_query);
        }) == "parked saga_history_too_long");
  saga_world world({workflow_of("w", [](test_run&) {
    return step_request{.calls = std::vector(3, call{call::target::query, "Large", {}, {}})};
  })});
  world.queries = [](const std::string&, const bytes&) { return bytes(200'000, 'x'); };
  start_workflow(world, "w");
  world.run_until_quiet();
  CHECK(ending_of(world, "w-1") == "parked saga_step_too_large");
}

TEST_CASE("workflow: an iteration has a limited number of steps") {
  struct endless final : workflow, workflow_session {
    [[nodiscard]] std::unique_ptr<workflow_session> open(const entity_key&, saga_input) const override {
      return std::make_unique<endless>();
    }
    void resume(const run::state&, decision_handler done) override { done(step_request{.until = {1}}); }
  };
  auto loop = workflow_of("w", {});
  loop.function = std::make_shared<endless>();
  saga_world world({loop});
  start_workflow(world, "w");
  world.run_until_quiet();
  CHECK(ending_of(world, "w-1") == "parked saga_history_too_long");
  CHECK(world.saga("w-1").steps.size() == workflow_steps_max);
}

TEST_CASE("workflow: a rejection by the function parks past the point of no return") {
  CHECK(ending_after([](test_run& run) {
          run.point_of_no_return();
          return workflow_rejection{"too_late", ""};
        }) == "parked too_late");
}

TEST_CASE("workflow: an unreachable function is retried without limit, and is journaled once") {
  bool down = true;
  const auto courier = [&](const result<workflow_decision>& decision, const decision_handler& done) {
    const bool is_last = std::holds_alternative<workflow_result>(decision.value());
    down&& is_last ? done(failure(error_kind::timeout, "handler_timeout", "no response")) : done(decision);
  };
  const auto take = [](test_run& run) { return workflow_result{run.ask(command("bike", "b1", "take")).events.at(0)}; };
  saga_world world({workflow_of("w", take, 1, courier)});
  start_workflow(world, "w");
  world.run_for(1h);
  CHECK(ending_of(world, "w-1") == "running handler_timeout");
  CHECK(world.engine().measured.function_retries.value() > 100);
  CHECK(world.engine().measured.function_retries.value() < 250);
  world.crash();
  world.run_for(1h);
  CHECK(world.records("w-1") == 3);
  down = false;
  world.run_until_quiet();
  CHECK(ending_of(world, "w-1") == "completed take");
  CHECK(world.times_called("take") == 1);
}

TEST_CASE("workflow: while a function is slow, its last step is journaled and a cancel takes effect") {
  std::vector<std::function<void()>> held;
  const auto courier = [&](const result<workflow_decision>& decision, const decision_handler& done) {
    held.emplace_back([=] { done(decision); });
  };
  const auto take_two = [](test_run& run) {
    for (const auto* bike : {"b1", "b2", "b3"})
      run.ask(command("bike", bike, "take"), command("bike", bike, "give back"));
    return workflow_result{};
  };
  saga_world world({workflow_of("w", take_two, 1, courier)});
  start_workflow(world, "w");
  for (const std::size_t ended : {1U, 2U}) {
    held.back()();
    world.run_for(2s);
    CHECK(count_events<run::step_ended>(world, "w-1") == ended);
    REQUIRE(world.tell("w-1", run::receive{"unrelated", ""}));
    CHECK(held.size() == ended + 1);
  }
  REQUIRE(world.tell("w-1", run::cancel{}));
  held.back()();
  world.run_until_quiet();
  CHECK(world.effects() == strings{"bike/b1: take", "bike/b2: take", "bike/b2: give back", "bike/b1: give back"});
}

TEST_CASE("workflow: overload of this node is not a failed attempt") {
  saga_world world({workflow_of("w", [](test_run& run) {
    run.step({.calls = {command("bike", "b1", "take")}, .retry = no_retry()});
    return workflow_result{};
  })});
  world.participants = [](const seen_call& call) {
    return call.attempt < 10 ? reaction{failure(error_kind::overloaded, "overloaded", "full")} : reaction::ok();
  };
  start_workflow(world, "w");
  world.run_until_quiet();
  CHECK(ending_of(world, "w-1") == "completed");
}

TEST_CASE("saga: a target whose handler is down delays a run up to its deadline, and uses no attempts") {
  const auto ending = [](const definition& hosted, const error& cause, duration outage) {
    saga_world world({hosted});
    world.participants = [&, end = world.now() + outage](const seen_call& call) {
      return call.body == "place" && world.now() < end ? reaction{failure(cause)} : reaction::ok();
    };
    start_workflow(world, "w", "b1");
    world.run_for(outage + 10s + 10ms);
    CHECK(world.times_called("place") < 100);  // the pauses grow
    return ending_of(world, "w-1");
  };
  const definition step_list = saga<basket>("w", version{1}).step("a").call(place);
  const auto function = workflow_of("w", [](test_run& run) {
    run.step({.calls = {command("order", "b1", "place")}, .retry = no_retry()});
    return workflow_result{};
  });
  const error down{error_kind::unavailable, "handler_unavailable", "down", {}, 1000};
  for (const auto& cause : {down, error{error_kind::overloaded, "handler_busy", "busy"},
                            error{error_kind::unavailable, "read_models_behind", "behind"}}) {
    CHECK(ending(step_list, cause, 20s) == "completed");
    CHECK(ending(function, cause, 5min) == "completed");
  }
  CHECK(ending(step_list, down, 1min).ends_with("saga_deadline"));
  const error hangs{error_kind::unavailable, "handler_unavailable", "this call hangs", {}, 2000};
  CHECK(ending(function, hangs, 1min) == "compensated handler_unavailable");
}

TEST_CASE("workflow: a signature names the targets, is bounded, and ignores bodies and options") {
  auto take = command("bike", "b1", "body");
  take.label = "take";
  CHECK(signature_of({.calls = {take, child_run("bill", "7")}, .timeout = 1s}) == "bike/b1 take, start bill-7");
  CHECK(signature_of({.signals = {"returned", "stolen"}, .until = {5}}) == "wait for returned, stolen");
  CHECK(signature_of({.until = {5}}) == "sleep");
  CHECK(signature_of({.callback = "locked"}) == "callback locked");
  step_request wide{.calls = std::vector(500, take)};
  const auto before = signature_of(wide);
  wide.calls.back().id = "b2";
  CHECK(before.size() < 250);
  CHECK(before != signature_of(wide));
}

}  // namespace
}  // namespace bv::sagas::testing
