#include <doctest/doctest.h>

#include "sim/checkers/saga_fold.hpp"

namespace bv::sim {
namespace {

namespace run = sagas::run;

/// The first thing that is wrong.
std::string read(const std::vector<run::event>& events) {
  saga_facts saga;
  for (const auto& event : events)
    if (auto wrong = fold(saga, event); !wrong.empty()) return wrong;
  return {};
}

const run::event start =
    run::started{.definition = "d", .steps = {"a", "b"}, .deadline_at = {100}, .next = {.timeout_at = {50}}};
const run::event done0 = run::step_done{0, {}, {}, {}}, done1 = run::step_done{1, {}, {}, {}},
                 completed = run::completed{};
const run::event undo = run::compensation_began{.from = 1}, undone1 = run::step_undone{1, {}},
                 undone0 = run::step_undone{0, {}};
const run::event compensated = run::compensated{}, parked = run::parked{}, discarded = run::discarded{};

TEST_CASE("saga fold: the ways that the contract draws are fine") {
  CHECK(read({start, done0, run::attempt_failed{}, done1, completed}).empty());
  CHECK(read({start, done0, undo, undone1, undone0, compensated, run::joined{}, run::followers_informed{}}).empty());
  CHECK(read({start, undo, parked, run::redriven{.into = run::status::compensating}, undone1, undone0, compensated})
            .empty());
  CHECK(read({start, done0, parked, run::redriven{.into = run::status::running}, done1, completed}).empty());
  CHECK(read({start, run::signalled{}, run::member_ended{}, parked, discarded}).empty());
}

TEST_CASE("saga fold: the others are not") {
  CHECK(read({start, start}) == "is started twice");
  CHECK(read({start, done1}) == "runs step 'b' while it is at step 'a'");
  CHECK(read({start, done0, completed}) == "completes while it is at step 'b'");
  CHECK(read({start, done0, done0}) == "runs step 'a' twice");
  CHECK(read({start, done0, done1, completed, undo}) == "starts compensating while it is completed");
  CHECK(read({start, undone0}) == "compensates step 'a' while it is running");
  CHECK(read({start, undo, undone0}) == "compensates step 'a' while it is at step 'b'");
  CHECK(read({start, undo, undone1, undone1}) == "compensates step 'b' twice");
  CHECK(read({start, undo, undone1, compensated}) == "finishes compensating before its first step is compensated");
  CHECK(read({start, undo, done0}) == "runs step 'a' while it is compensating");
  CHECK(read({start, run::step_done{0, {}, {.point_of_no_return = true}, {}}, undo}) ==
        "starts compensating after its point of no return");
  CHECK(read({start, discarded}) == "is discarded while it is running");
  CHECK(read({start, parked, parked}) == "is parked while it is parked");
  CHECK(read({start, run::redriven{}}) == "is redriven while it is running");
  CHECK(read({start, run::followers_informed{}}) == "notifies its followers of its end while it is running");
  CHECK(read({run::signalled{}}) == "is signalled while it is unstarted");
  CHECK(read({start, parked, run::attempt_failed{}}) == "fails at step 'a' while it is parked");
}

TEST_CASE("saga fold: a saga is due at its deadline or its step's, until its point of no return") {
  saga_facts saga;
  fold(saga, start);
  CHECK(saga.due() == timestamp{50});
  fold(saga, run::step_done{0, {}, {.timeout_at = {120}}, {}});
  CHECK(saga.due() == timestamp{100});
  fold(saga, run::step_done{1, {}, {.point_of_no_return = true}, {}});
  CHECK(saga.due() == timestamp{});
}

const run::event workflow = run::started{.definition = "w"};
const run::event wait_for_go = run::step_planned{0, "wait", {.signals = {"go"}, .until = {70}}, {}};
const run::event go = run::signalled{{"go"}}, took_go = run::step_ended{0, {{.name = "go"}}, {}};

TEST_CASE("saga fold: a workflow plans each step once, and receives each signal once") {
  CHECK(read({run::signalled_early{}, workflow, wait_for_go, go, took_go, run::continued{}, go, wait_for_go, took_go,
              run::returned{}, completed})
            .empty());
  CHECK(read({workflow, took_go}) == "ends a step that it has not planned");
  CHECK(read({workflow, wait_for_go, wait_for_go}) == "plans step 'wait' twice");
  CHECK(read({workflow, wait_for_go, run::continued{}}) == "continues while it is at step 'wait'");
  CHECK(read({workflow, wait_for_go, took_go}) == "receives the signal 'go' more often than it was sent");
  CHECK(read({workflow, wait_for_go, go, took_go, run::step_planned{1, "last"}, run::compensation_began{.from = 0}}) ==
        "starts compensating without its last step 'last'");
  CHECK(read({workflow, run::signalled_early{}}) == "stores an early signal while it is running");
}

TEST_CASE("saga fold: only an ended run restarts, and it keeps its unread signals") {
  const run::event restart = run::restarted{{.definition = "w"}};
  CHECK(read({workflow, go, completed, restart, wait_for_go, took_go, completed}).empty());
  CHECK(read({workflow, restart}) == "restarts while it is running");
  CHECK(read({workflow, wait_for_go, go, took_go, completed, restart, wait_for_go, took_go}) ==
        "receives the signal 'go' more often than it was sent");
}

TEST_CASE("saga fold: only a parked run is repaired") {
  CHECK(
      read({start, undo, parked, run::repaired{}, run::redriven{.into = run::status::compensating}, undone1}).empty());
  CHECK(read({start, run::repaired{}}) == "is repaired while it is running");
}

TEST_CASE("saga fold: a race is not at rest while its calls are in flight, and its signal is its last outcome") {
  const run::event race = run::step_planned{0, "race", {.calls = {{}}, .signals = {"go"}, .race = true}, {}};
  saga_facts saga;
  fold(saga, workflow);
  fold(saga, race);
  CHECK(!saga.waits());
  CHECK(fold(saga, run::step_ended{0, {{}, {.name = "go"}}, {}}) ==
        "receives the signal 'go' more often than it was sent");
}

TEST_CASE("saga fold: a workflow is at rest only while what it waits for has not come") {
  saga_facts saga;
  fold(saga, workflow);
  CHECK(!saga.waits());
  fold(saga, wait_for_go);
  CHECK(saga.waits());
  CHECK(saga.due() == timestamp{70});
  fold(saga, go);
  CHECK(!saga.waits());
  fold(saga, took_go);
  fold(saga, run::step_planned{1, "child"});
  fold(saga, run::sagas_awaited{{0}, {}});
  CHECK(saga.waits());
  fold(saga, run::member_ended{{.step = 1}, {}});
  CHECK(!saga.waits());
}

}  // namespace
}  // namespace bv::sim
