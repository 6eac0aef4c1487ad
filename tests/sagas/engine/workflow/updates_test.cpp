// covers: sagas/engine/decisions/updates.cpp sagas/engine/decisions/run_state.cpp
#include <doctest/doctest.h>

#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

/// Responds to each signal with the sum of their payloads, and rejects negative ones.
workflow_decision add_up(test_run& run) {
  run.updates().admit({"cook", {"add"}});
  for (int total = 0;;) {
    run.updates().publish(std::to_string(total));
    run.updates().set_attribute("empty", total == 0 ? "yes" : "");
    const auto signal = run.wait({"add", "end"});
    if (signal.name == "end") return workflow_result{};
    run::response response{run.updates().last_request()};
    if (signal.body.starts_with('-'))
      response.fault = run::fault{{}, "negative", {}, {}};
    else
      response.result = std::to_string(total += std::stoi(signal.body));
    run.updates().respond(response);
  }
}

TEST_CASE("updates: a status, attributes and responses are stored once, whatever is replayed") {
  with_a_crash_at_each_turn({workflow_of("sum", add_up)}, [](auto& world, auto settle) {
    start_workflow(world, "sum");
    settle();
    CHECK(world.saga("sum-1").attributes == std::vector<run::attribute>{{"empty", "yes"}});
    for (const auto& [id, amount] : {std::pair{"a", "2"}, {"b", "-1"}, {"a", "2"}, {"c", "3"}})
      REQUIRE(world.tell("sum-1", run::request{{"add", amount}, id}));
    settle();
    const auto state = world.saga("sum-1");
    CHECK(state.published == "5");
    CHECK(state.attributes.empty());
    REQUIRE(state.responses.size() == 3);
    CHECK(state.responses[1].fault.value().code == "negative");
    CHECK(state.responses[2] == run::response{"c", "5"});
    CHECK(count_events<run::published>(world, "sum-1") == 3);
    CHECK(count_events<run::participant_added>(world, "sum-1") == 1);
  });
}

TEST_CASE("updates: a participant may send only its own signals") {
  saga_world world({workflow_of("sum", add_up)});
  start_workflow(world, "sum");
  world.run_until_quiet();
  const auto send = [&](const char* user, const char* name) {
    return code_of(world.tell_as({.principal = user}, "sum-1", run::request{{name, "1"}, "id", true}));
  };
  CHECK(send("stranger", "add") == "forbidden");
  CHECK(send("cook", "end") == "forbidden");
  CHECK(send("cook", "add").empty());
}

TEST_CASE("updates: a rejection that repeats the fault of a call names its step, and an own one does not") {
  const auto hold = [](test_run& run) {
    const auto fault = run.attempt(command("bank", "b", "hold")).fault.value();
    return workflow_rejection{fault.code, run.input() == "own" ? "declined" : fault.message};
  };
  for (const std::string input : {"own", "rethrown"}) {
    saga_world world({workflow_of("hold", hold)});
    world.participants = rejecting("hold");
    start_workflow(world, "hold", input);
    world.run_until_quiet();
    CHECK(world.saga("hold-1").fault.value().step.empty() == (input == "own"));
  }
}

TEST_CASE("updates: too many attributes park the run") {
  const auto tag = [](test_run& run) {
    for (std::size_t i = 0; i <= attributes_max; ++i) run.updates().set_attribute("a" + std::to_string(i), "x");
    return workflow_result{};
  };
  saga_world world({workflow_of("tag", tag)});
  start_workflow(world, "tag");
  world.run_until_quiet();
  CHECK(ending_of(world, "tag-1") == "parked saga_update_invalid");
}

TEST_CASE("updates: a patch applies only to runs that have not passed it") {
  const auto version = [](bool has_patch) {
    return workflow_of("fee", [=](test_run& run) {
      const bool charges = has_patch && run.patched("fee");
      if (charges) run.ask(command("bank", "b", "fee"));
      run.wait({"go"});
      return workflow_result{charges ? "new" : "old"};
    });
  };
  saga_world world({version(false)});
  start_workflow(world, "fee");
  world.run_until_quiet();
  world.install({version(true)});
  world.crash();
  REQUIRE(world.tell("fee-2", run::start{.definition = "fee"}));
  world.run_until_quiet();
  world.crash();
  for (const auto* id : {"fee-1", "fee-2"}) REQUIRE(world.tell(id, run::receive{"go", ""}));
  world.run_until_quiet();
  CHECK(ending_of(world, "fee-1") == "completed old");
  CHECK(ending_of(world, "fee-2") == "completed new");
}

TEST_CASE("signals: a full queue slows a saga that sends 300 signals, and loses none") {
  const auto receiver = [](test_run& run) {
    for (int count = 0; count < 300; ++count) run.wait({"item"}), run.sleep(50ms);
    return workflow_result{};
  };
  const auto sender = [](test_run& run) {
    run.step(
        {.calls = std::vector(300, to<run::contract>("receiver-1", run::receive{"item", ""})), .retry = no_retry()});
    return workflow_result{};
  };
  saga_world world({workflow_of("receiver", receiver), workflow_of("sender", sender)});
  start_workflow(world, "receiver");
  start_workflow(world, "sender");
  world.run_until_quiet();
  CHECK(ending_of(world, "sender-1") == "completed");
  CHECK(ending_of(world, "receiver-1") == "completed");
  CHECK(count_events<run::signalled>(world, "receiver-1") == 300);
}

TEST_CASE("signals: a full queue that its run does not read becomes a rejection, and the end reports it") {
  saga_world world({workflow_of("sum", add_up)});
  start_workflow(world, "sum");
  world.run_until_quiet();
  for (std::size_t i = 0; i < signals_max; ++i) REQUIRE(world.tell("sum-1", run::receive{"other", ""}));
  const auto overload = world.tell("sum-1", run::receive{"other", ""}).error();
  CHECK(overload.kind == error_kind::overloaded);
  CHECK(overload.retry_after_ms > 0);
  world.run_for(full_queue_patience + 1s);
  CHECK(world.tell("sum-1", run::receive{"other", ""}).error().kind == error_kind::conflict);
  REQUIRE(world.tell("sum-1", run::receive{"end", ""}));
  world.run_until_quiet();
  CHECK(world.engine().measured.unread_signals.value() == signals_max);
}

definition repeatable_mailer() {
  auto mailer = workflow_of("mail", [](test_run& run) -> workflow_decision {
    if (run.input() == "start") return run.sleep(1ms), workflow_continuation{"continued"};
    if (const auto item = run.wait({"item"}, 1ms); !item.name.empty()) run.ask(command("mail", "m", item.body));
    return workflow_result{};
  });
  mailer.repeatable = true;
  return mailer;
}

run::start_with start_with_item(const std::string& name, const std::string& payload) {
  return {{.definition = "mail", .input = "start"}, false, run::receive{name, payload}};
}

TEST_CASE("repeatable runs: a signal at any moment of a run, or after its end, is handled once") {
  for (int turns = 0; turns < 40; ++turns) {
    CAPTURE(turns);
    saga_world world({repeatable_mailer()});
    REQUIRE(world.tell("mail-1", start_with_item("item", "first")));
    for (int turn = 0; turn < turns; ++turn) world.step();
    REQUIRE(world.tell("mail-1", start_with_item("item", "second")));
    world.run_until_quiet();
    CHECK(world.effects() == strings{"mail/m: first", "mail/m: second"});
    CHECK(world.status("mail-1") == run::status::completed);
    CHECK(count_events<run::continued>(world, "mail-1") == 2);  // each time from the input of the start
  }
}

TEST_CASE("repeatable runs: a signal that the function never reads repeats the run only once") {
  saga_world world({repeatable_mailer()});
  REQUIRE(world.tell("mail-1", start_with_item("unknown", "")));
  world.run_until_quiet();
  CHECK(world.saga("mail-1").restarts == 1);
  CHECK(world.engine().measured.unread_signals.value() == 1);
}

TEST_CASE("starts by users: only if the saga allows it, and never under another's ID") {
  auto open = workflow_of("sum", add_up);
  open.users_can_start = true;
  saga_world world({open, workflow_of("sum-up", add_up)});
  const auto start = [&](const char* user, const char* id, const char* definition) {
    return code_of(world.tell_as({.principal = user}, id, run::start_from_user{{definition, "\"\"", "boss"}}));
  };
  CHECK(start("ada", "sum-up-1", "sum-up") == "forbidden");
  CHECK(start("ada", "sum-up-1", "sum") == "forbidden");
  CHECK(start("ada", "sum-1", "sum").empty());
  CHECK(world.saga("sum-1").owner == "ada");
  CHECK(start("ada", "sum-1", "sum").empty());
  CHECK(start("bob", "sum-1", "sum") == "saga_exists");
}

}  // namespace
}  // namespace bv::sagas::testing
