#include "tools/server/lua/defined/sagas/lua_saga.hpp"

#include "tests/tools/server/lua/defined/scripted_node.hpp"

namespace repl_defined_tests {

using namespace bv;
using namespace bv::test;
using namespace std::chrono_literals;

namespace {

const std::string adds = "local function add(n) return to('tally', 'out', {'add', n = n}) end\n";

/// A saga that begins when the tally `in` is given a number. `starts` is in its first line, the steps in its second.
std::string relay(const std::string& steps, const std::string& more = "",
                  const std::string& starts = "return 'r' .. e.n, {n = e.n}") {
  return "saga('relay', {" + more +
         "input = {n = 'integer'}, starts = {['tally.added'] = function(e, about) if about.id == "
         "'in' then " +
         starts + " end end},\nsteps = {" + steps + "}})\n";
}

std::string step(const std::string& call, const std::string& undo = "", const std::string& more = "") {
  return "{name = 'a step', " + more + "call = function(of) " + call + " end" +
         (undo.empty() ? "" : ", undo = function(of, run) " + undo + " end") + "}, ";
}

struct relay_run : scripted_node {
  explicit relay_run(const std::string& sagas) : scripted_node(tally + adds + sagas) {
    add("in", 1);
    here.advance(1s);
  }
  std::string saga() { return state("saga/relay-r1"); }
  std::string out() { return state("tally/out"); }
};

const std::string first_step = step("return add(of.n)", "return add(-of.n)");

}  // namespace

TEST_CASE("lua sagas: an event starts one, and its steps are done in order") {
  relay_run run(relay(first_step + step("") + step("return add(13)", "", "even_if = {'unlucky'}, ") +
                      step("return {add(2), add(3)}")));
  CHECK_HAS(run.saga(), R"("status":"completed")");
  CHECK(run.out() == R"({"seen":[1,2,3]})");
}

TEST_CASE("lua sagas: a refusal undoes what was done, the last first") {
  relay_run run(relay(first_step + step("return {add(2), add(3)}", "return {false, add(#run.reason)}") +
                      step("return add(13)", "return add(50)")));
  CHECK_HAS(run.saga(), R"("status":"compensated")");
  CHECK(run.out() == R"({"seen":[1,2,3,7,-1]})");
}

TEST_CASE("lua sagas: after the point of no return a refusal parks it") {
  relay_run run(relay(first_step + step("return add(13)", "", "point_of_no_return = true, ")));
  CHECK_HAS(run.saga(), R"("status":"parked")");
  CHECK(run.out() == R"({"seen":[1]})");
}

TEST_CASE("lua sagas: what is not done by the deadline is undone") {
  const std::string busy =
      "aggregate('busy', {state = {}, commands = {go = {}}, events = {}, evolve = function() end, decide = function() "
      "error{kind = 'unavailable', code = 'busy'} end})\n";
  relay_run run(busy + relay(first_step + step("return to('busy', 'b', {'go'})"), "deadline = milliseconds(1500), "));
  CHECK_HAS(run.saga(), R"("status":"running")");
  run.here.advance(1s);
  CHECK_HAS(run.saga(), R"("cause":"deadline")");
  CHECK(run.out() == R"({"seen":[1,-1]})");
}

TEST_CASE("lua sagas: a dormant version is known but starts no run") {
  relay_run run(relay(step("return add(20)"), "version = 2, dormant = true, ", "return 'other', {n = 9}") +
                relay(first_step));
  CHECK(run.out() == R"({"seen":[1]})");
  CHECK(run.here.application.engine().known.find("relay", 2));
}

TEST_CASE("lua sagas: a step sets its number of attempts") {
  relay_run run(relay(step("", "", "attempts = 40, ")));
  CHECK(run.here.application.engine().known.find("relay")->steps[0].retry.attempts_max == 40);
  CHECK_HAS(fault_of_script(tally + relay(step("", "", "attempts = 0, "))), "steps[1].attempts");
}

TEST_CASE("lua sagas: new runs are of the newest version") {
  relay_run run(relay(step("return add(20)"), "version = 2, ") + relay(first_step));
  CHECK_HAS(run.saga(), R"("version":2)");
  CHECK(run.out() == R"({"seen":[20]})");
  CHECK(run.here.application.engine().known.find("relay", 1));
}

TEST_CASE("lua sagas: a step with an invalid id or value is compensated like a rejected one") {
  for (const auto& [body, told] : {std::pair{"return add(100)", "above_max"},
                                   {"return to('tally', 'no id', {'add'})", "rules.lua:4:"},
                                   {"reject('no_way', '')", "no_way"}}) {
    relay_run run(relay(first_step + step(body, "return {add(50), add(51)}")));
    CHECK_HAS(run.saga(), R"("status":"compensated")");
    CHECK_HAS(run.saga(), told);
    CHECK(run.out() == R"({"seen":[1,-1]})");
  }
}

TEST_CASE("lua sagas: a bug in a step parks the saga with the reason") {
  for (const auto& [body, told] : {std::pair{"error('oh')", "rules.lua:4: oh"},
                                   {"while true do end", "script_limit"},
                                   {"return add(2), add(3)", "rules.lua:4: too many results"},
                                   {"return to('taly', 'a', {'add'})", "did you mean 'tally'?"},
                                   {"return {[5000] = add(1)}", "a list of at most 1000"},
                                   {"return {'add'}", "a step must return to("}}) {
    relay_run run(relay(first_step + step(body, "return {add(50), add(51)}")));
    CHECK_HAS(run.saga(), R"("status":"parked")");
    CHECK_HAS(run.saga(), told);
    CHECK(run.out() == R"({"seen":[1]})");
  }
}

TEST_CASE("lua sagas: an undo that fails, or does not fit its calls, parks it") {
  for (const auto& [body, told] :
       {std::pair{"error('oh')", "rules.lua:4: oh"}, {"return {add(5), add(6)}", "one entry per call of `call`"}}) {
    relay_run run(relay(step("return add(1)", body) + step("return add(13)")));
    CHECK_HAS(run.saga(), R"("status":"parked")");
    CHECK_HAS(run.saga(), told);
    CHECK(run.out() == R"({"seen":[1]})");
  }
}

TEST_CASE("lua sagas: a start that fails is a dead letter, and holds up no other") {
  relay_run run(relay(first_step, "", "return 'r' .. e.n, {n = 6 // (e.n - 1)}"));
  CHECK_HAS(run.state("saga/reaction.lua_relay.start-relay-tally.in.1.all"), "rules.lua:3: attempt to divide by zero");
  run.add("in", 3);
  run.here.advance(1s);
  CHECK(run.out() == R"({"seen":[3]})");
}

TEST_CASE("lua sagas: a wrong declaration is told with its place") {
  const auto fault = [](const std::string& sagas) { return fault_of_script(tally + adds + sagas); };
  CHECK_HAS(fault(relay("")), "saga relay: a saga needs `steps`");
  CHECK_HAS(fault(relay(first_step, "version = 0, ")), "the version must be a positive integer");
  CHECK_HAS(fault(relay(first_step, "deadline = '30s', ")), "it must be a duration");
  CHECK_HAS(fault(relay(step("", "", "undoo = add, "))), "did you mean `undo`? (steps[1].undoo)");
  CHECK_HAS(fault(relay("{name = 'x'}")), "write a step as in");
  CHECK_HAS(fault(relay(step("", "", "point_of_no_return = true, ") + first_step)),
            "cannot have `undo` (steps[2].undo)");
  CHECK_HAS(fault(relay(first_step) + relay(first_step)), "is defined already");
}

}  // namespace repl_defined_tests
