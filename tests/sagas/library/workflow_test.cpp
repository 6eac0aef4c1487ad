// covers: sagas/library/memory_workflow.cpp sagas/library/calls.cpp
// covers: sagas/library/workflow_builder.cpp sagas/library/workflow_results.cpp
#include <doctest/doctest.h>

#include <bitvelocity/json.hpp>
#include <bitvelocity/memory_workflow.hpp>
#include <bitvelocity/testing.hpp>
#include <bitvelocity/workflow.hpp>
#include <set>

#include "sagas/engine/http/http_call.hpp"
#include "tests/sagas/library/board.hpp"

namespace bv::test::board {
namespace {

using namespace std::chrono_literals;

call pin_on(const std::string& id, const std::string& text) { return to<contract>(id, pin{text}); }

template <class Function>
memory_workflow started(Function function) {
  return {workflow<notice>("publish", version{1}, function), "n1", notice{"hello", "ada"}, start};
}

notice publish(workflow_run& run, const notice& input) {
  const auto draft = run.call(pin_on("drafts", input.text), {.compensate = pin_on("drafts", "withdrawn")});
  const auto text = draft.event<contract, pinned>().value().text;
  const auto url = run.callback("checked");
  const auto review = run.call(to_http("review", "POST", {"texts", text}, {.json = json_object{{"callback", url}}}),
                               {.compensate = to_http("review", "DELETE", {"texts", text})});
  const auto verdict = run.wait({"checked", "withdrawn"}, 1h);
  if (!verdict) run.reject("not_checked", "nobody has checked the notice");
  return {verdict->name + ":" + verdict->payload, review.json().as<notice>().author};
}

memory_workflow awaiting_review() {
  auto run = started(publish);
  run.expect(pin_on("drafts", "hello")).accept<contract>({cleared{}, pinned{"a/b"}});
  run.expect(to_http("review", "POST", "/texts/a%2Fb", {.body = R"({"callback":"callback:checked"})"}));
  return run;
}

}  // namespace

TEST_CASE("workflow: later steps use the results of earlier ones, and the function's value is the output") {
  auto run = awaiting_review();
  run.respond_http({201, R"({"author": "bob", "extra": 1})"}).signal("checked", "fine", 10min);
  CHECK(run.status() == "completed");
  CHECK(run.output().as<notice>() == notice{"checked:fine", "bob"});
  CHECK(run.now() == start + 10min);
}

TEST_CASE("workflow: a rejection compensates the steps that have succeeded, last first") {
  auto timed_out = awaiting_review();
  timed_out.respond_http({201}).time_out();
  CHECK(timed_out.status() == "compensated");
  CHECK(timed_out.fault().code == "not_checked");
  CHECK(timed_out.now() == start + 1h);
  REQUIRE(timed_out.compensations().size() == 2);
  CHECK(timed_out.compensations().front().label == "DELETE /texts/a%2Fb");

  auto rejected = awaiting_review();
  CHECK(rejected.respond_http({409}).fault().code == "http_409");
  REQUIRE(rejected.compensations().size() == 1);
  CHECK(rejected.compensations().front().body == pin_on("drafts", "withdrawn").body);
}

TEST_CASE("workflow: queries and states have their own types") {
  auto run = started([](workflow_run& flow, const notice&) {
    const notice_page page = flow.call(to_query(list_notices{.board = "a"}));
    const auto states = flow.all(std::vector{to_state<contract>("a"), to_state<contract>("b")});
    return request_count{states.at(0).value().count + (states.at(1) ? 100 : 0), page.lag};
  });
  run.expect(to_query(list_notices{.board = "a"})).respond(notice_page{.lag = 5}).respond(state{3}).accept();
  CHECK(run.output().as<request_count>() == request_count{3, 5});
}

TEST_CASE("workflow: try_call and try_all return errors, and the run goes on") {
  auto run = started([](workflow_run& flow, const notice&) {
    const auto response = flow.try_call(to_http("review", "GET", "/"));
    const auto rejection = flow.rejected_response().value();
    const auto pins = flow.try_all({pin_on("a", "x"), pin_on("b", "x")});
    return json_array{response.error().code, rejection.body, rejection.header("x-why").value(), pins[0].error().code,
                      pins[1]->version()};
  });
  run.respond_http({404, "gone", {{"X-Why", "old"}}}).fail("board_full").accept<contract>({pinned{"x"}});
  CHECK(run.output().text() == R"(["http_404","gone","old","board_full",1])");
}

TEST_CASE("workflow: continue_with starts the next iteration, and the clock goes on") {
  const auto countdown = [](workflow_run& flow, const json_text& input) -> json_value {
    const auto left = input.as<json_value>().as_int64();
    if (left == 0) return {flow.id(), flow.iteration(), (flow.now() - start) / 1min};
    flow.sleep(5min);
    flow.continue_with(json_value(left - 1));
  };
  memory_workflow run(workflow<json_text>("count", version{1}, countdown), "c", json_value(2), start);
  CHECK(run.time_out().time_out().output().text() == R"(["count-c",2,10])");
}

TEST_CASE("workflow: a function that swallows the suspension cannot change the decision") {
  auto run = started([](workflow_run& flow, const notice&) {
    for (const auto* id : {"a", "b"}) {
      try {
        flow.call(pin_on(id, "x"));
      } catch (...) {  // NOLINT: the mistake under test
      }
    }
  });
  CHECK(run.expect(pin_on("a", "x")).accept().status() == "running");
  CHECK(run.expect(pin_on("b", "x")).accept().status() == "completed");
}

TEST_CASE("workflow: a replay that differs parks the run and names the line") {
  std::string board = "a";
  const auto line = std::to_string(std::source_location::current().line() + 2);
  const auto unstable = [&](workflow_run& flow, const notice&) {
    if (!board.empty()) flow.call(pin_on(board, "x"));
  };
  for (const auto* changed : {"b", ""}) {
    board = "a";
    auto run = started(unstable);
    board = changed;
    CHECK(run.accept().status() == "parked");
    CHECK(run.fault().code == "saga_diverged");
    CHECK(describe(run.fault()).find("workflow_test.cpp:" + line) != std::string::npos);
  }
}

TEST_CASE("workflow: a mistake in the function parks the run") {
  const auto cause_of = [](void (*function)(workflow_run&, const notice&)) {
    auto run = started(function);
    if (run.status() == "running") run.accept();
    CHECK(run.status() == "parked");
    return run.fault();
  };
  const auto other_events = cause_of(
      [](workflow_run& flow, const notice&) { (void)flow.call(pin_on("a", "x")).events<sagas::run::contract>(); });
  CHECK(other_events.message.find("after the step at workflow_test.cpp:") != std::string::npos);
  CHECK(cause_of([](workflow_run& flow, const notice&) { flow.continue_with(pin{}); }).code == "handler_failed");
  CHECK(cause_of([](workflow_run& flow, const notice&) {
          flow.all({pin_on("a", "x")}, {.compensate = {std::nullopt, std::nullopt}});
        }).code == "handler_failed");
  CHECK(cause_of([](workflow_run& flow, const notice&) {
          flow.call(pin_on("a", "x"), {.compensate = to_http("review", "DELETE", {"texts", ".."})});
        }).code == "http_request_invalid");
  CHECK(cause_of([](workflow_run& flow, const notice&) {
          flow.point_of_no_return();
          flow.reject("too_late", "");
        }).code == "too_late");
}

TEST_CASE("workflow: the options reach the step and the definition") {
  const saga_definition definition =
      workflow<notice>("publish", version{2}, [](workflow_run& flow, const notice&) {
        flow.all({pin_on("a", "x")},
                 {.retry = linear(1s, 3), .timeout = 1min, .attempt_timeout = 2s, .max_concurrency = 4, .name = "pin"});
      }).owner_signals({"checked"});
  CHECK(definition.owner_signals == std::vector<std::string>{"checked"});
  CHECK(definition.deadline == duration::zero());
  const auto input = definition.input_from_json(R"({"text": "x"})").value();
  CHECK(definition.input_to_json(input) == R"({"text":"x","author":""})");
  CHECK(definition.input_from_json(R"({"txt": "x"})").error().code == "unknown_field");

  sagas::step_request step;
  definition.function->open(entity_key::trusted("default", "saga", "publish-1"), *definition.decode_input(input))
      ->resume({}, [&](const auto& decision) { step = std::get<sagas::step_request>(decision.value()); });
  CHECK(step.retry.value().attempts_max == 3);
  CHECK(step.timeout == 1min);
  CHECK(step.attempt_timeout == 2s);
  CHECK(step.max_concurrency == 4);
  CHECK(step.name == "pin");
}

TEST_CASE("memory_workflow: a result that does not fit the step fails the test") {
  auto run = started(publish);
  CHECK_THROWS_AS(run.expect(pin_on("other", "hello")), std::logic_error);
  CHECK_THROWS_AS(run.expect(pin_on("drafts", "other")), std::logic_error);
  CHECK_THROWS_AS(run.signal("checked"), std::logic_error);
  CHECK_THROWS_AS(run.time_out(), std::logic_error);
  CHECK_THROWS_AS(run.fail("board_full").accept(), std::logic_error);
  auto invalid = started([](workflow_run& flow, const notice&) { flow.call(to_http("review", "GET", {"texts", ""})); });
  CHECK_THROWS_AS(invalid.respond_http({200}), std::logic_error);
}

TEST_CASE("calls: an HTTP request encodes its segments and its query") {
  const auto made = to_http("locks", "PUT", {"locks", "a b"},
                            {.json = notice{"x", ""}, .query = {{"q", "a&b"}}, .headers = {{"X-Rider", "ada"}}});
  sagas::http_request request;
  REQUIRE(decode(made.body, request));
  CHECK(request ==
        sagas::http_request{"PUT", "/locks/a%20b?q=a%26b", {{"X-Rider", "ada"}}, R"({"text":"x","author":""})"});
}

TEST_CASE("workflow: a compensation is built from the result of each call that has succeeded") {
  auto run = started([](workflow_run& run, const notice&) {
    const auto withdraw = [](const call_result& done, std::size_t index) {
      return pin_on("withdrawn", done.response<http_response>().body + std::to_string(index));
    };
    run.all({to_http("press", "POST", "/a"), to_http("press", "POST", "/b")}, {.compensate_with = withdraw});
  });
  run.fail("http_409").respond_http({201, "ticket"});
  CHECK(run.status() == "compensated");
  REQUIRE(run.compensations().size() == 1);
  CHECK(run.compensations().front().body == pin_on("withdrawn", "ticket1").body);
}

TEST_CASE("workflow: a race ends with a call, a signal, its time or the failure of all calls") {
  const auto racing = [] {
    return started([](workflow_run& run, const notice&) {
      const auto end = run.race({pin_on("a", "x"), pin_on("b", "x")}, {.signals = {"stop"}, .timeout = 1min});
      if (end.winner) return notice{"call " + std::to_string(*end.winner)};
      return notice{end.signal ? end.signal->payload : end.fault ? end.fault->code : "time"};
    });
  };
  CHECK(racing().fail("full").accept().output().as<notice>().text == "call 1");
  CHECK(racing().fail("full").fail("closed").output().as<notice>().text == "full");
  CHECK(racing().signal("stop", "now").output().as<notice>().text == "now");
  CHECK(racing().time_out().output().as<notice>().text == "time");
}

TEST_CASE("workflow: a function publishes its status, responds to signals and keeps its random values") {
  std::set<std::string> ids;
  auto run = started([&](workflow_run& run, const notice& input) {
    ids.insert({run.uuid(), run.uuid()});
    run.publish(input);
    run.set_attribute("author", input.author);
    while (run.wait({"edit"}).payload.empty()) run.reject_signal("text_missing", "");
    run.respond(notice{run.patched("polite") ? "thanks" : "ok"});
  });
  CHECK(run.published().as<notice>().text == "hello");
  CHECK(run.attribute("author") == "ada");
  CHECK(run.signal("edit").signal_response().value().error().code == "text_missing");
  CHECK(run.signal("edit", "hi").signal_response().value()->as<notice>().text == "thanks");
  CHECK(ids.size() == 2);
}

TEST_CASE("workflow: a parent proceeds without a failed child, or escalates") {
  const auto supervising = [](child_failure policy) {
    return started([=](workflow_run& run, const notice& input) {
      return notice{run.call(to_saga("print", "p1", input, {.restarts = 2, .on_failure = policy})).status()};
    });
  };
  CHECK(supervising(child_failure::proceed).fail("jam").output().as<notice>().text == "compensated");
  CHECK(supervising(child_failure::escalate).fail("jam").status() == "parked");
  CHECK(to_saga("print", "p1", notice{}, {.detached = true}).child ==
        sagas::supervision{.on_parent_end = parent_end::abandon, .waits = false});
}

TEST_CASE("calls: a start carries its owner and a signal") {
  const auto made =
      to_saga("publish", "n1", json_object{{"text", "x"}}, {.owner = "ada", .signal = "go", .payload = "1"});
  CHECK(made.body_is_json);
  CHECK(made.owner == "ada");
  CHECK(made.signal.value().payload == "1");
  CHECK_FALSE(to_saga("publish", "n1", notice{}, {}).body_is_json);
}

}  // namespace bv::test::board
