// covers: sagas/engine/decisions/repairs.cpp
#include <doctest/doctest.h>

#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

/// Charges, then waits for a signal. A refund quotes the bank's response.
definition charging_with(step_request charges) {
  return workflow_of("pay", [charges = std::move(charges)](test_run& run) {
    run.ask(command("stock", "s", "take"), command("stock", "s", "return"));
    const auto receipt = run.step_with_refunds(charges).at(0).body;
    run.wait({"delivered"});
    return workflow_result{receipt};
  });
}

reaction respond_with_receipt(const seen_call& call) {
  if (call.body == "declined") return reaction::refuse("no_money");
  return {bytes(call.who == "bank" ? "receipt of " + call.body : ""), 10ms};
}

TEST_CASE("compensation from a result: a cancellation at any moment refunds exactly what was charged") {
  for (const bool crashes : {false, true})
    for (int turns = 0; turns < 30; ++turns) {
      CAPTURE(turns);
      saga_world world({charging_with({.calls = {request("bank", "charge")}})});
      world.add_service("bank");
      world.participants = respond_with_receipt;
      start_workflow(world, "pay");
      for (int turn = 0; turn < turns; ++turn) world.step();
      REQUIRE(world.tell("pay-1", run::cancel{"stop"}));
      if (crashes) world.crash();
      world.run_until_quiet();
      CHECK(world.status("pay-1") == run::status::cancelled);
      CHECK(std::ranges::count(world.effects(), "bank: charge") ==
            std::ranges::count(world.effects(), "bank/b: refund receipt of charge"));
      if (!crashes) CHECK(world.times_called("charge") <= 1);
    }
}

TEST_CASE("compensation from a result: a call whose response was lost is repeated under its key") {
  const auto pay = charging_with({.calls = {request("bank", "charge")}, .retry = no_retry()});
  with_a_crash_at_each_turn({pay}, [](auto& world, auto settle) {
    world.add_service("bank");
    world.participants = [&](const seen_call& call) {
      auto response = respond_with_receipt(call);
      response.silent = call.body == "charge" && world.status("pay-1") == run::status::running;
      return response;
    };
    start_workflow(world, "pay");
    settle();
    CHECK(world.status("pay-1") == run::status::compensated);
    CHECK(world.effects() ==
          strings{"stock/s: take", "bank: charge", "bank/b: refund receipt of charge", "stock/s: return"});
  });
}

TEST_CASE("compensation from a result: rejected and unsent calls are neither made nor refunded") {
  saga_world world(
      {charging_with({.calls = {request("bank", "first"), request("bank", "declined"), request("bank", "third")},
                      .max_concurrency = 1})});
  world.add_service("bank");
  world.participants = respond_with_receipt;
  start_workflow(world, "pay");
  world.run_until_quiet();
  CHECK(world.effects() ==
        strings{"stock/s: take", "bank: first", "bank/b: refund receipt of first", "stock/s: return"});
}

TEST_CASE("compensation from a result: a child is refunded only if it has completed") {
  const auto child = [](test_run& run) {
    if (run.input() == "waits") run.wait({"never"});
    return workflow_result{"42"};
  };
  const auto pay = charging_with({.calls = {child_run("child", "a"), child_run("child", "b", "waits")}, .timeout = 1h});
  with_a_crash_at_each_turn({pay, workflow_of("child", child)}, [](auto& world, auto settle) {
    start_workflow(world, "pay");
    settle();
    CHECK(world.status("child-b") == run::status::cancelled);
    CHECK(world.effects() == strings{"stock/s: take", "bank/b: refund 42", "stock/s: return"});
  });
}

/// Its second step has two compensations. It then fails.
definition dispatching(const std::string& suffix, strings accepted = {}) {
  return workflow_of("job", [=](test_run& run) {
    run.ask(command("bank", "b", "charge"), command("bank", "b", "void"));
    run.step({.calls = {command("van", "v", "book"), command("courier", "c", "create")},
              .compensations = {command("van", "v", "unbook" + suffix), command("courier", "c", "delete" + suffix)},
              .accepted_codes = accepted});
    return workflow_rejection{"closed", ""};
  });
}

TEST_CASE("repair: a compensation can accept an error code") {
  saga_world world({dispatching("", {"no_way"})});
  world.participants = rejecting("delete");
  start_workflow(world, "job");
  world.run_until_quiet();
  CHECK(ending_of(world, "job-1") == "compensated closed");
  CHECK(world.times_called("void") == 1);
}

TEST_CASE("repair: a rejected compensation is skipped or corrected, and the earlier ones follow") {
  saga_world world({dispatching("")});
  world.participants = rejecting("delete");
  start_workflow(world, "job");
  world.run_until_quiet();
  REQUIRE(world.status("job-1") == run::status::parked);
  REQUIRE(world.times_called("void") == 0);
  CHECK(code_of(world.tell("job-1", run::supply{"why", "{}"})) == "saga_repair_invalid");
  CHECK(code_of(world.tell("job-1", run::compensate{"why"})) == "saga_repair_invalid");
  CHECK(code_of(world.tell("job-1", run::skip{"why", 1})) == "saga_repair_invalid");
  SUBCASE("skip") {
    REQUIRE(world.tell_as({.principal = "boss"}, "job-1", run::skip{"deleted by hand"}));
    const auto events = world.history("job-1");
    const auto& record = std::get<run::repaired>(events.at(events.size() - 2));
    CHECK(record.by == "boss");
    CHECK(record.reason == "deleted by hand");
    CHECK(record.calls == std::vector<std::uint16_t>{1});
    world.run_until_quiet();
    CHECK(world.times_called("delete") == 1);
  }
  SUBCASE("corrected code") {
    world.install({dispatching(" v2")});
    world.crash();
    REQUIRE(world.tell("job-1", run::redrive{}));
    world.run_until_quiet();
    CHECK(world.times_called("delete v2") == 1);
    CHECK(world.times_called("unbook v2") == 0);
  }
  SUBCASE("code that cannot be replayed") {
    world.install({workflow_of("job", [](test_run&) { return workflow_result{}; })});
    world.crash();
    world.participants = rejecting("nothing");
    REQUIRE(world.tell("job-1", run::redrive{}));
    world.run_until_quiet();
    CHECK(world.times_called("delete") == 2);
  }
  CHECK(ending_of(world, "job-1") == "compensated closed");
  CHECK(world.times_called("unbook") == 1);
  CHECK(world.times_called("void") == 1);
  CHECK(code_of(world.tell("job-1", run::skip{"again"})) == "saga_not_parked");
}

TEST_CASE("repair: a step list's compensation is skipped, and its failed call is supplied") {
  for (const bool skips : {true, false}) {
    saga_world world({sale()});
    world.add_service("bank");
    world.participants = [&](const seen_call& call) {
      const bool fails = skips ? call.body == "release" || call.who == "bank" : call.body.starts_with("ship");
      return fails ? reaction::refuse("no_way") : reaction::ok();
    };
    REQUIRE(world.start("sale", "s1", basket{"s1", {"apple"}}));
    world.run_until_quiet();
    REQUIRE(world.status("sale-s1") == run::status::parked);
    CHECK(code_of(world.tell("sale-s1", run::compensate{"why"})) ==
          (skips ? "saga_repair_invalid" : "saga_past_point_of_no_return"));
    REQUIRE(world.tell("sale-s1", skips ? run::command(run::skip{"done"}) : run::command(run::supply{"done", ""})));
    world.run_until_quiet();
    CHECK(world.status("sale-s1") == (skips ? run::status::compensated : run::status::completed));
  }
}

TEST_CASE("repair: an oversized response parks the run, and a higher limit lets it go on") {
  for (const bool is_try : {false, true}) {
    const auto fetch = [=](test_run& run) {
      const auto& outcomes = run.step(
          {.calls = {request("bank", "report")}, .compensations = {request("bank", "undo")}, .returns_faults = is_try});
      return workflow_result{std::to_string(outcomes[0].body.size())};
    };
    saga_world world({workflow_of("fetch", fetch)});
    world.add_service("bank");
    world.participants = [](const seen_call&) { return reaction::ok(bytes(700'000, 'x')); };
    start_workflow(world, "fetch");
    world.run_until_quiet();
    CHECK(ending_of(world, "fetch-1") == "parked saga_payload_too_large");
    world.settings.payload_size_bytes_max = 1 << 20;
    world.crash();
    REQUIRE(world.tell("fetch-1", run::redrive{}));
    world.run_until_quiet();
    CHECK(ending_of(world, "fetch-1") == "completed 700000");
    CHECK(world.effects() == strings{"bank: report"});
  }
}

TEST_CASE("repair: the configured retry policy outlasts an outage of ten minutes") {
  saga_world world(
      {workflow_of("pay", [](test_run& run) { return run.ask(command("bank", "b", "charge")), workflow_result{}; })});
  world.settings.workflow_retry = default_undo_retry;
  world.crash();
  world.participants = [&, end = world.now() + 10min](const seen_call&) {
    return world.now() < end ? reaction::fail() : reaction::ok();
  };
  start_workflow(world, "pay");
  world.run_until_quiet();
  CHECK(ending_of(world, "pay-1") == "completed");
}

}  // namespace
}  // namespace bv::sagas::testing
