// Who may signal a run: its owner, callbacks, and those who come before or with its start.
// covers: sagas/engine/decisions/signals.cpp, sagas/engine/decisions/starts.cpp, sagas/engine/decisions/decisions.hpp
#include <doctest/doctest.h>

#include "base/schema/tombstone.hpp"
#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

/// Returns the payloads of its first two signals.
definition ride() {
  auto made = workflow_of("bike-ride", [](test_run& run) {
    const auto first = run.wait({"returned", "stolen"}).body;
    return workflow_result{first + "," + run.wait({"returned", "stolen"}).body};
  });
  made.owner_signals = {"returned"};
  return made;
}

definition approval_by(std::vector<std::string> owner_signals, const std::string& name) {
  definition made = saga<basket>(name, version{1}).step("wait").await_signal("returned");
  made.owner_signals = std::move(owner_signals);
  return made;
}

struct ride_world {
  result<runtime::receipt> as_user(const std::string& user, const std::string& id, const run::receive& signal,
                                   strings guests = {}) {
    return world.tell_as({.principal = user}, id, run::receive_from_user{signal, std::move(guests)});
  }
  result<runtime::receipt> as_operator(const std::string& id, const run::command& cmd) {
    return world.tell_as({.principal = "boss", .is_operator = true}, id, cmd);
  }
  std::string ending(const std::string& id = "bike-ride-1") {
    world.run_for(1s);
    return ending_of(world, id);
  }
  saga_world world{
      {ride(), approval_by({"returned"}, "open"), approval_by({}, "closed"), approval_by({}, "bike-ride-x")}};
};

TEST_CASE_FIXTURE(ride_world, "signals: the owner sends its owner signals, and everything else gets one response") {
  start_workflow(world, "bike-ride", "", "ada");
  start_workflow(world, "closed", "B1", "ada");
  REQUIRE(world.tell("bike-ride-ownerless", run::start{.definition = "bike-ride"}));
  const auto forbidden = as_user("eve", "bike-ride-1", {"returned", ""}).error();
  CHECK(forbidden.kind == error_kind::forbidden);
  CHECK(as_user("ada", "bike-ride-1", {"stolen", ""}).error() == forbidden);
  CHECK(as_user("ada", "bike-ride-2", {"stolen", ""}).error() == forbidden);
  CHECK(as_user("ada", "bike-ride-ownerless", {"returned", ""}).error() == forbidden);
  CHECK(as_user("ada", "closed-1", {"returned", ""}).error() == forbidden);
  CHECK(as_user("ada", "closed-2", {"returned", ""}).error() == forbidden);
  CHECK(as_user("ada", "nothing", {"returned", ""}).error() == forbidden);
  CHECK(world.tell_as({.principal = "eve"}, "bike-ride-1", run::receive{"returned", ""}).error() == forbidden);
  REQUIRE(as_user("ada", "bike-ride-1", {"returned", "owner"}));
  REQUIRE(as_user("person7", "bike-ride-1", {"returned", "logged in"}, {"ada"}));
  CHECK(ending() == "completed owner,logged in");
  CHECK(as_user("eve", "bike-ride-1", {"returned", ""}).error() == forbidden);
  CHECK(code_of(as_user("ada", "bike-ride-1", {"returned", ""})) == "saga_over");
}

TEST_CASE_FIXTURE(ride_world, "signals: early ones are delivered at the start if their sender was permitted") {
  REQUIRE(as_user("eve", "bike-ride-1", {"returned", "stranger"}));
  REQUIRE(as_operator("bike-ride-1", run::receive{"stolen", "operator"}));
  REQUIRE(as_user("ada", "bike-ride-1", {"returned", "owner"}));
  CHECK(schema::is_gone(run::contract::reflection(), run::contract::encode(world.saga("bike-ride-1"))));
  CHECK(code_of(world.tell("bike-ride-1", run::cancel{})) == "saga_unknown");
  world.crash();
  start_workflow(world, "bike-ride", "", "ada");
  CHECK(ending() == "completed operator,owner");
  CHECK(!schema::is_gone(run::contract::reflection(), run::contract::encode(world.saga("bike-ride-1"))));
}

TEST_CASE_FIXTURE(ride_world, "signals: a step list takes early ones only if it has owner signals") {
  CHECK(code_of(as_operator("closed-1", run::receive{"returned", ""})) == "saga_unknown");
  CHECK(code_of(as_operator("bike-ride-x-1", run::receive{"returned", ""})) == "saga_unknown");
  REQUIRE(as_user("ada", "open-1", {"returned", ""}));
  start_workflow(world, "open", "B1", "ada");
  CHECK(ending("open-1") == "completed");
}

TEST_CASE_FIXTURE(ride_world, "signals: early ones are bounded for each sender, and expire") {
  for (std::size_t i = 0; i < early_signals_per_user_max; ++i)
    REQUIRE(as_user("ada", "bike-ride-1", {"returned", "old"}));
  CHECK(code_of(as_user("ada", "bike-ride-1", {"returned", ""})) == "saga_too_many_signals");
  world.run_for(2h);
  REQUIRE(as_operator("bike-ride-1", run::receive{"stolen", "recent"}));
  world.run_for(23h);
  SUBCASE("at the next one") {
    REQUIRE(as_user("ada", "bike-ride-1", {"returned", ""}));
    CHECK(world.saga("bike-ride-1").early_signals.size() == 2);
  }
  SUBCASE("at the start") {
    start_workflow(world, "bike-ride", "", "ada");
    CHECK(world.saga("bike-ride-1").signals.size() == 1);
  }
}

TEST_CASE_FIXTURE(ride_world, "signals: pending ones keep out neither operators nor the signal that is awaited") {
  start_workflow(world, "bike-ride", "", "ada");
  for (std::size_t i = 0; i < signals_for_users_max; ++i) REQUIRE(world.tell("bike-ride-1", run::receive{"other", ""}));
  CHECK(code_of(as_user("ada", "bike-ride-1", {"returned", ""})) == "saga_too_many_signals");
  while (world.tell("bike-ride-1", run::receive{"other", ""})) continue;
  CHECK(ending() == "running");
  REQUIRE(as_user("ada", "bike-ride-1", {"returned", ""}));
  CHECK(world.saga("bike-ride-1").signals.size() == signals_max);
}

TEST_CASE_FIXTURE(ride_world, "start: an operator starts a run with JSON, and signals it with or without starting it") {
  CHECK(code_of(as_operator("nothing-1", run::start_run{"nothing", "\"a\""})) == "saga_definition_unknown");
  CHECK(code_of(as_operator("open-1", run::start_run{"bike-ride", "\"a\""})) == "saga_id_invalid");
  CHECK(code_of(as_operator("open-1", run::start_run{"open", "\"a\""})) == "saga_input_invalid");
  CHECK(code_of(as_operator("bike-ride-1", run::start_run{"bike-ride", "[]"})) == "saga_input_invalid");
  REQUIRE(as_operator("bike-ride-1", run::start_run{"bike-ride", "\"a\"", {}, run::receive{"stolen", "with"}}));
  CHECK(world.saga("bike-ride-1").owner == "boss");
  CHECK(as_operator("bike-ride-1", run::start_run{"bike-ride", "\"a\""}).value().events.empty());
  CHECK(code_of(as_operator("bike-ride-1", run::start_run{"bike-ride", "\"b\""})) == "saga_exists");
  const run::start_run again{"bike-ride", "\"b\"", {}, run::receive{"stolen", "after"}};
  REQUIRE(as_operator("bike-ride-1", again));
  CHECK(ending() == "completed with,after");
  CHECK(code_of(as_operator("bike-ride-1", again)) == "saga_over");
}

TEST_CASE_FIXTURE(ride_world, "start: a parent that repeats its start does not repeat its signal") {
  const run::start_with start{
      {.definition = "bike-ride", .follower = run::follower{"parent-1"}}, false, run::receive{"stolen", ""}};
  for (int i = 0; i < 2; ++i) REQUIRE(world.tell("bike-ride-1", start));
  CHECK(count_events<run::signalled>(world, "bike-ride-1") == 1);
}

TEST_CASE("signals: a callback URL works once, also in a later iteration") {
  saga_world world({workflow_of("lock", [](test_run& run) -> workflow_decision {
    if (run.iteration() == 1) return workflow_result{run.wait({"locked"}).body};
    for (int i = 0; i < 2; ++i) run.ask(command("lock", "l1", run.callback("locked")));
    return workflow_continuation{};
  })});
  start_workflow(world, "lock");
  world.run_until_quiet();
  world.crash();
  const auto call_back = [&](std::size_t url, const std::string& payload) {
    return code_of(world.tell("lock-1", run::use_callback{world.calls().at(url).body.substr(4), payload}));
  };
  CHECK(code_of(world.tell("lock-1", run::use_callback{"wrong", ""})) == "saga_callback_unknown");
  CHECK(code_of(world.tell("lock-2", run::use_callback{"wrong", ""})) == "saga_callback_unknown");
  CHECK(call_back(0, "at dock 4").empty());
  CHECK(call_back(0, "at dock 5") == "saga_callback_used");
  world.run_until_quiet();
  CHECK(ending_of(world, "lock-1") == "completed at dock 4");
  CHECK(call_back(0, "at dock 4").empty());
  CHECK(call_back(1, "") == "saga_over");
  CHECK(count_events<run::signalled>(world, "lock-1") == 1);
}

TEST_CASE("signals: a new callback URL replaces those that the run has stopped waiting for") {
  for (const std::string mode : {"loop", "continue"})
    for (const bool before_new_url : {false, true}) {
      saga_world world({workflow_of("pay", [&](test_run& run) -> workflow_decision {
        for (;;) {
          run.ask(command("bank", "b", run.callback("paid")));
          if (const auto signal = run.wait({"paid"}, 1min); !signal.name.empty()) return workflow_result{signal.body};
          run.sleep(1min);
          if (mode == "continue") return workflow_continuation{};
        }
      })});
      const auto call_back = [&](std::size_t url, const std::string& payload) {
        return code_of(world.tell("pay-1", run::use_callback{world.calls().at(url).body.substr(4), payload}));
      };
      start_workflow(world, "pay");
      world.run_for(before_new_url ? 90s : 130s);
      CHECK(call_back(0, "stale") == (before_new_url ? "" : "saga_callback_unknown"));
      world.run_for(40s);
      CHECK(call_back(1, "current").empty());
      world.run_for(1s);
      CHECK(ending_of(world, "pay-1") == "completed current");
    }
}

TEST_CASE("signals: a node without callback URLs parks the run that needs one") {
  saga_world world({workflow_of("lock", [](test_run& run) { return workflow_result{run.callback("locked")}; })});
  world.engine().callback_url = {};
  start_workflow(world, "lock");
  world.run_until_quiet();
  CHECK(ending_of(world, "lock-1") == "parked saga_callbacks_unavailable");
  world.crash();
  REQUIRE(world.tell("lock-1", run::redrive{}));
  world.run_until_quiet();
  CHECK(ending_of(world, "lock-1").starts_with("completed url/"));
}

}  // namespace
}  // namespace bv::sagas::testing
