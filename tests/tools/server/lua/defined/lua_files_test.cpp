// covers: tools/server/lua/interpreter/captured.cpp
#include "tools/server/lua/defined/lua_files.hpp"

#include "tests/tools/server/lua/defined/scripted_node.hpp"

namespace repl_defined_tests {

using namespace bv;
using namespace bv::test;
using namespace std::chrono_literals;

namespace {

/// An egg that is boiled some seconds after it is put in. `more`: its wake_up, or what stands for it.
std::string egg(const std::string& more, const std::string& ring = "timer = true") {
  return "aggregate('egg', {state = {until_then = 'instant', boiled = 'boolean'}, commands = {put = {seconds = "
         "'integer'}, ring = {" +
         ring +
         "}}, events = {was_put = {until_then = 'instant'}, rang = {}},\n"
         "decide = function(_, c, context) return c[1] == 'put' and {'was_put', until_then = context.now + "
         "seconds(c.seconds)} or {'rang'} end,\n"
         "evolve = function(s, e) if e[1] == 'rang' then s.boiled, s.until_then = true, nil else s.until_then = "
         "e.until_then end end,\n" +
         more + "})";
}

/// An aggregate that keeps as a text what `expression` gives, which may use what stands `before` it.
std::string teller(const std::string& before, const std::string& expression) {
  return before +
         "\naggregate('teller', {state = {told = 'text'}, commands = {tell = {}}, events = {told = {text = "
         "'text'}}, decide = function() return {'told', text = tostring(" +
         expression + ")} end, evolve = function(s, e) s.told = s.told .. e.text end})";
}

/// What it has kept after two commands.
std::string told_twice(const std::string& before, const std::string& expression) {
  scripted_node on(teller(before, expression));
  for (int i = 0; i < 2; ++i)
    if (auto refused = on.ask("teller/t", R"({"tell": {}})"); !refused.empty()) return refused;
  return on.state("teller/t");
}

}  // namespace

TEST_CASE("lua timers: the command comes when wake_up says, and not before") {
  scripted_node on(egg("wake_up = function(s) return s.until_then, {'ring'} end"));
  REQUIRE(on.ask("egg/e", R"({"put": {"seconds": 300}})") == "");
  on.here.advance(299s);
  CHECK_HAS(on.state("egg/e"), R"("boiled":false)");
  on.here.advance(2s);
  CHECK(on.state("egg/e") == R"({"boiled":true})");
  CHECK(on.contract(on.key("egg/e")).find_command("ring")->internal);
}

TEST_CASE("lua timers: one that is misspelt, forgotten, or has no command is told") {
  CHECK_HAS(fault_of_script(egg("wakeup = function() end")), "not `wakeup`; did you mean `wake_up`?");
  CHECK_HAS(fault_of_script(egg("")), "rules.lua:1: aggregate egg: nothing would ever send `ring`");
  CHECK_HAS(fault_of_script(egg("wake_up = function() end", "internal = true")), "but no command for it");
  CHECK_HAS(fault_of_script(egg("wake_up = 5")), "needs `wake_up`, a function");
}

TEST_CASE("lua timers: a command is refused if wake_up fails on what it would store") {
  for (const auto& [body, told] : {std::pair{"error('oh')", "rules.lua:4: oh"},
                                   {"return 5, {'ring'}", "an instant and a command"},
                                   {"return s.until_then, {'rink'}", "did you mean 'ring'?"},
                                   {"return s.until_then, {'put'}", "not declared with timer = true"},
                                   {"while true do end", "script_limit"}}) {
    scripted_node on(egg(std::string("wake_up = function(s) ") + body + " end"));
    CHECK_HAS(on.ask("egg/e", R"({"put": {"seconds": 1}})"), told);
    CHECK(on.state("egg/e") == R"({"boiled":false})");
  }
}

TEST_CASE("lua timers: a stored one is not lost if an edited wake_up fails") {
  const auto edited = scripted_node::checked(domains_of_script(egg("wake_up = function() error('oh') end")));
  const auto& type = *edited.front().aggregates.front();
  const auto state = type.create();
  CHECK(type.wake_at(*state) == timestamp{1});
  const struct : runtime::facts {
    std::optional<bytes> find(std::string_view, std::string_view) const override { return {}; }
  } none{};
  const auto rung =
      type.handle(*state, type.wake_command(*state), {{}, scripted_node::key("egg/e"), 1, "", "", 0, none});
  CHECK(rung.error().message == "rules.lua:4: oh");
}

TEST_CASE("lua files: rules take the locals with them that they use") {
  CHECK(told_twice("local a, b, c, d = 2, 0.5, 'x\\n\"', true", "a + b .. #c .. tostring(d)") ==
        R"({"told":"2.53true2.53true"})");
  CHECK_HAS(told_twice("local fee, wait, day = usd '-1.05', minutes(90), at '2026-01-02T03:04:05Z'",
                       "fee .. ' ' .. (day + wait)"),
            "-1.05 USD 2026-01-02T04:34:05Z");
  CHECK(told_twice("local function f(n) return n < 2 and 1 or n * f(n - 1) end", "f(4)") == R"({"told":"2424"})");
  CHECK(told_twice("local rep, on = string.rep, {['end'] = {7}}\nfunction on.twice(x) return rep(x, 2) end",
                   "on.twice(on['end'][1])") == R"({"told":"7777"})");
  CHECK(told_twice("local one, two = function() return 1 end, function() return 2 end", "two() .. one()") ==
        R"({"told":"2121"})");
  CHECK(told_twice("local function by(n) return function() return n end end local a, b = by(1), by(2)", "a() .. b()") ==
        R"({"told":"1212"})");
}

TEST_CASE("lua files: what rules assign to is forgotten after each call") {
  CHECK(told_twice("local n, t = 0, {}\nlocal function up() n, g, t[#t + 1] = n + 1, (g or 0) + 1, 1 return n .. g .. "
                   "#t end",
                   "up()") == R"({"told":"111111"})");
}

TEST_CASE("lua files: errors tell the line of the file, refusals none") {
  CHECK_HAS(told_twice("\n\nlocal function f()\n  return nil + 1\nend", "f()"), "script_failed: rules.lua:4: attempt");
  CHECK_HAS(told_twice("function f() end", "f()"), "(global 'f'); handlers can use only locals");
  CHECK(told_twice("", "reject('no', 'not \\255 now')") == "no: not ? now");
  CHECK(told_twice("", "reject('no', 'not\\0now')") == std::string("no: not") + '\0' + "now");
  CHECK_HAS(told_twice("", "reject('', 'why')"), "`reject` needs a code");
  CHECK_HAS(told_twice("", "error({})"), "the error is a table without a code");
  CHECK_HAS(
      told_twice("local function f() local t = {'x'} for _ = 1, 28 do t = {t, t} end return t end", "1), more = (f()"),
      "message_too_large");
}

TEST_CASE("lua files: what can't be taken is told with its place") {
  CHECK_HAS(fault_of_script("\nx = = 1"), "rules.lua:2:");
  CHECK_HAS(fault_of_script(tally + "tally('a'):add{n = 1}"), "a definition file may only call");
  CHECK_HAS(fault_of_script(tally + tally), "the aggregate tally is defined already, at ");
  CHECK_HAS(fault_of_script(teller("local t = {} t.t = t", "t")), "one contains itself");
  CHECK_HAS(fault_of_script(teller("local n <const> = 5", "n")), "or use a <const> local");
  CHECK_HAS(fault_of_script("aggregate('a', {decide = function() end, evolves = function() end})"),
            "is `evolves` meant to be it?");
  for (const std::string compared : {"return e[1] == 'was_put'", "local what = e[1] return what ~= 'was_put'"})
    CHECK_HAS(fault_of_script(egg("wake_up = function(e) " + compared + " end")), R"(compare with "wasPut")");
  CHECK(fault_of_script(egg("wake_up = function(e) return e.note == 'was_put' end")) == "it is taken");
  CHECK(repl::domains_of_files({"/nowhere/a.lua"}, {}).error().code == "file_unreadable");
}

TEST_CASE("lua files: a command that breaks its limits is refused, however it came") {
  scripted_node on(tally);
  auto loose = tally;
  loose.replace(loose.find("max = 99"), 8, "max = 999");
  const auto other = scripted_node::checked(domains_of_script(loose));
  const auto message = schema::to_message(contracts_of(other).front()->command_root(), R"({"add": {"n": 100}})");
  std::string code;
  on.here.node->entities().ask(
      {.entity = on.key("tally/a"), .command = *message, .from = {.source = runtime::origin::node}},
      [&](const result<runtime::receipt>& got) { code = got ? "" : got.error().code; });
  on.here.run();
  CHECK(code == "above_max");
}

TEST_CASE("lua files: an aggregate's revision depends on evolve and its locals, not on decide or on lines") {
  const auto revision = [](const std::string& locals, const std::string& decide) {
    return scripted_node::checked(domains_of_script(locals +
                                                    "\naggregate('a', {state = {n = 'integer'}, commands = {go = {}}, "
                                                    "events = {went = {}},\ndecide = function() " +
                                                    decide + " end,\nevolve = function(s) s.n = s.n + by end})"))
        .front()
        .aggregates.front()
        ->revision();
  };
  CHECK(revision("local by = 1", "") == revision("\nlocal other, by = {'went'}, 1", "return other"));
  CHECK(revision("local by = 1", "") != revision("local by = 2", ""));
}

TEST_CASE("lua files: a wrong invariant is reported with its line") {
  CHECK_HAS(fault_of_script(tally + "invariant('i', {aggregate = 'taly', check = function() end})"),
            "rules.lua:2: invariant i: there is no aggregate 'taly'");
  CHECK_HAS(fault_of_script(tally + "invariant('i', {aggregate = 'tally'})"), "needs `check`");
}

TEST_CASE("lua files: a read model needs causal order unless it declares entity order") {
  const auto script = [](const std::string& option) {
    return tally + "view('v', {" + option +
           "row = {n = 'integer'}, on = {['tally.added'] = function() end}, queries = {}})";
  };
  const auto order = [&](const std::string& option) {
    return scripted_node::checked(domains_of_script(script(option))).front().views.front().rules->order();
  };
  CHECK(order("") == runtime::event_order::causal);
  CHECK(order("order = 'entity', ") == runtime::event_order::per_entity);
  CHECK_HAS(fault_of_script(script("order = true, ")), R"("causal" or "entity")");
}

TEST_CASE("lua files: reading a global of the file is an error, except when stored events are replayed") {
  scripted_node node(
      "STEP = 2\naggregate('a', {state = {n = 'integer'}, commands = {go = {}}, events = {went = {}},\n"
      "decide = function(_, _, context) return context.id == 'x' and {'went'} end,\n"
      "evolve = function(s) s.n = unset or STEP or 1 end})");
  const auto& type = *node.hosted.front().aggregates.front();
  CHECK(type.replay(*type.create(), *schema::to_message(type.contract().event_root(), R"({"went": {}})")));
  CHECK_HAS(node.ask("a/x", R"({"go": {}})"), "rules.lua:4: attempt to read a nil value (global 'STEP')");
  CHECK_HAS(node.ask("a/y", R"({"go": {}})"), "found a boolean value");
}

}  // namespace repl_defined_tests
