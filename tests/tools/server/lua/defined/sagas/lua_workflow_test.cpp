#include "tools/server/lua/defined/sagas/lua_workflow.hpp"

#include <atomic>
#include <thread>

#include "sagas/engine/http/http_call.hpp"
#include "tests/tools/server/lua/defined/sagas/driven_run.hpp"

namespace repl_defined_tests {

using namespace bv;
using namespace bv::test;
using namespace std::chrono_literals;

namespace {

const std::string add_one = "run:call(to('tally', 'out', {'add', n = 1}))";

/// A node on which `flow-r1` has started, and has had a second to run.
struct flow_node : scripted_node {
  explicit flow_node(const std::string& body, const std::string& more = "", const std::string& start_options = "nil")
      : scripted_node(tally + "local function add(n) return to('tally', 'out', {'add', n = n}) end " +
                      flow(body,
                           "starts = {['tally.added'] = function(e, meta) if meta.id == 'in' then return 'r' .. "
                           "e.n, {n = e.n}, " +
                               start_options + " end end}, ") +
                      more) {
    add("in", 1);
    for (int turn = 0; turn < 10; ++turn) here.advance(100ms);
  }
  sagas::run::state run() { return here.look<sagas::run::contract>("flow-r1"); }
  /// The output, or the fault.
  std::string end() {
    const auto now = run();
    return now.fault ? now.fault->code + ": " + now.fault->message : now.output.value_or("no output");
  }
};

}  // namespace

TEST_CASE("lua workflows: results of commands, states and children decide the next steps") {
  flow_node node(
      R"(
    local function sums(limit)
      local n = 0
      return function() n = n + 1 if n <= limit then return run:call(add(n)).events[1].n * 10 end end
    end
    local total = 0
    for value in sums(2) do total = total + value end
    local both = run:all{state_of('tally', 'out'), state_of('tally', 'none')}
    local _, fault = run:try(add(13))
    local child = run:call(to_saga('double', run.id, {the_value = total, unused = {}}))
    return {seen = both[1].seen, none = both[2], code = fault.code, child = child, owner = run.owner})",
      "saga('double', {input = {the_value = 'integer', unused = {list = 'text'}}, run = function(run, input) "
      "return input.the_value * 2 end})");
  CHECK(node.end() == R"({"child":60,"code":"unlucky","none":false,"owner":"ann","seen":[1,2]})");
}

TEST_CASE("lua workflows: a failure compensates the earlier steps in reverse order") {
  for (const auto& [ending, code] :
       {std::pair{"run:call(add(13), {compensate = add(50)})", "unlucky"},
        {"run:call(add(100))", "above_max: rules.lua:5:"},
        {"run:call(to('tally', 'no id', {'add'}))", "rules.lua:5:"},
        {"run:call(to('tally', '', {'add'}), {compensate = to('tally', '', {'add'})})", "rules.lua:5:"},
        {"error(select(2, run:try(add(13))))", "unlucky"},
        {"reject('no_way', 'sorry')", "no_way: sorry"}}) {
    flow_node node(std::string("run:call(add(1), {compensate = add(-1)})\n"
                               "run:all({add(2), add(3)}, {compensate = {false, add(-3)}, max_concurrency = 1})\n") +
                   ending);
    CHECK(node.run().status == sagas::run::status::compensated);
    CHECK_HAS(node.end(), code);
    CHECK(node.state("tally/out") == R"({"seen":[1,2,3,-3,-1]})");
  }
}

TEST_CASE("lua workflows: after the point of no return a rejection parks the run") {
  flow_node node("run:call(add(1), {compensate = add(-1)}) run:point_of_no_return() run:call(add(100))");
  CHECK(node.run().status == sagas::run::status::parked);
  CHECK(node.state("tally/out") == R"({"seen":[1]})");
}

TEST_CASE("lua workflows: a start brings its owner and a signal, and waits end by signal or by time") {
  flow_node node(R"(
    if run.iteration == 0 then return run:continue_with{n = select(2, run:wait{'a', 'b'}).n} end
    local started = run:now()
    local name = run:wait('a', milliseconds(200))
    run:sleep(milliseconds(200))
    return {n = input.n, owner = run.owner, name = name, waited = run:now() - started >= milliseconds(400)})",
                 "", "{owner = 'bob', signal = 'b', payload = {n = 5}}");
  CHECK(node.end() == R"({"n":5,"owner":"bob","waited":true})");
}

TEST_CASE("lua workflows: a workflow signals and cancels other runs, also step lists") {
  flow_node node(R"(
    run:sleep(milliseconds(300))
    run:call(signal_saga('gate', 'in1', 'open'))
    return select(2, run:try(cancel_saga('gate', 'other', 'not needed'))).code)",
                 "saga('gate', {input = {}, owner_signals = {'open'}, starts = {['tally.added'] = function(e, meta) "
                 "if meta.id == 'in' then return 'in1', {} end end}, steps = {{name = 'wait', signal = 'open', timeout "
                 "= seconds(9)}, {name = 'go', call = function() return add(4) end, compensate = function() end}}})");
  CHECK(node.end() == R"("saga_unknown")");
  CHECK(node.state("tally/out") == R"({"seen":[4]})");
  CHECK_HAS(node.state("saga/gate-in1"), R"("ownerSignals":["open"])");
}

TEST_CASE("lua workflows: an HTTP call is escaped, and its response and rejection are tables") {
  driven_run run(R"(
    local lock = run:call(http('locks', 'POST', {'locks', 'a/b', input.n},
                               {json = {z = 1, a = eur(2)}, query = {y = true, x = 'ä'}, headers = {['X-Id'] = 5}}),
                          {name = 'unlock', attempts = 3, timeout = 60, attempt_timeout = seconds(2)})
    local _, fault = run:try(http('locks', 'GET', '/missing'))
    run:try(http('locks', 'GET', {'locks', '..'}))
    return {lock.status, lock.json.id, lock.headers.etag, fault.status, fault.body, fault.code})");
  const auto step =
      run.step({.body = encode(sagas::http_response{201, {{"etag", "e1"}}, R"({"id":9007199254740993})"})});
  sagas::http_request request;
  REQUIRE(decode(step.calls.at(0).body, request));
  CHECK(request.path == "/locks/a%2Fb/7?x=%C3%A4&y=true");
  CHECK(request.body == R"({"a":{"currency":"EUR","minor":200},"z":1})");
  CHECK(sagas::find_header(request.headers, "x-id") == "5");
  CHECK(std::tuple(step.name, step.source, step.retry->attempts_max, step.timeout, step.attempt_timeout) ==
        std::tuple("unlock", "rules.lua:4", 3U, 60s, 2s));
  run.step({.fault = sagas::run::fault{"conflict", "http_404"}, .body = encode(sagas::http_response{404, {}, "gone"})});
  CHECK(run.step().calls.at(0).fault->code == "http_request_invalid");
  CHECK(run.next() == R"(returns [201,9007199254740993,"e1",404,"gone","http_404"])");
}

TEST_CASE("lua workflows: a call keeps the values that its table had when it was built") {
  driven_run run(
      "local command, calls = {'add'}, {} for n = 1, 2 do command.n = n calls[n] = to('tally', 'a', command) end "
      "run:all(calls)");
  const auto calls = run.step().calls;
  CHECK(calls.at(0).body != calls.at(1).body);
}

TEST_CASE("lua workflows: an edit of a stored step parks the run and names the line") {
  driven_run run(add_one + "\nrun:sleep(1)\nreturn 1");
  run.step();
  run.step();
  run.edit("run:call(to('tally', 'out', {'add', n = 2}), {attempts = 2})\n\nrun:sleep(5)\nreturn 2");
  CHECK(run.next() == "returns 2");
  for (const auto& [body, line] : {std::pair{"\n\nrun:wait('x')", "rules.lua:5"},
                                   {"\n\n\nreject('no', '')", "rules.lua:6"},
                                   {"\n\n\n", "rules.lua:7"}}) {
    run.edit(add_one + body);
    CHECK_HAS(run.next(), "parks saga_diverged");
    CHECK_HAS(run.next(), line);
  }
}

TEST_CASE("lua workflows: a bug or a misuse parks the run and names the line") {
  for (const auto& [body, message] :
       {std::pair{"error('oh')", "oh"},
        {"while true do end", "10 million instructions"},
        {"local s = 'x' while true do s = s .. s end", "64 MiB"},
        {"run.call(to('tally', 'a', {'add'}))", "write run:call(…) with a colon"},
        {"run:cal()", "did you mean `call`?"},
        {"run:call(to('tally', 'a', {'add'}), {compensat = 1})", "did you mean `compensate`?"},
        {"run:call(to('tally', 'a', {'add'}), {compensate = to('tally', 'a', {'add', n = 100})})", "above_max"},
        {"run:call(to('tally', 'a', {'add'}, {attempts = 1}))", "belong to run:call"},
        {"run:call(to('tally', 'a', {'add', m = 1}))", "unknown_field"},
        {"run:call{to('tally', 'a', {'add'})}", "use run:all"},
        {"run:all({to('tally', 'a', {'add'})}, {compensate = {false, false}})", "one entry for each call"},
        {"run:call(query('list_saga'))", "did you mean 'list_sagas'?"},
        {"run:call(to_saga('flwo', 'a'))", "there is no saga 'flwo'"},
        {"run:call(http('a', 'post', '/'))", "the method must be"},
        {"run:call(http('a', 'GET', {'a', nil, 'b'}))", "without nil"},
        {"if input.n > 0 then to('tally', 'a', {'add'}) end", "only builds a call"},
        {"local n = to('tally', 'a', {'add'}).version", "was only built"},
        {"run:continue_with{n = 1} run:sleep(1)", "was not returned"},
        {"run:continue_with{n = 1}", "was not returned"},
        {"run:sleep(run:now())", "run:sleep takes a duration"},
        {"run:wait{}", "at least one signal"},
        {"local s = ('a'):gsub('a', function() run:sleep(1) end)", "string.gsub"},
        {"math.count = 1", "all runs share"},
        {"for _ in pairs{[{}] = 1, [{}] = 2} do end", "cannot order keys"}}) {
    const auto decision = driven_run(body).next();
    CHECK_HAS(decision, "parks ");
    CHECK_HAS(decision, "rules.lua:3");
    CHECK_HAS(decision, message);
  }
  CHECK_HAS(driven_run("return to('tally', 'a', {'add'})").next(), "rules.lua:4: cannot convert a call that was not");
}

TEST_CASE("lua workflows: the script's own functions, comments and lists are not discarded calls") {
  driven_run run(
      "local function query(call) return run:call(call) end -- then to(x)\n"
      "local calls = {\nto('tally', 'a', {'add'}); to('tally', 'b', {'add'})} query(calls[2])");
  CHECK_HAS(run.next(), "tally/b");
}

TEST_CASE("lua workflows: orders are the same on every machine, and runs share no variables") {
  const std::string body = R"(
    count = (count or 0) + 1
    local keys, rows, stable = {}, {}, true
    for key in pairs{b = 1, a = 1, [2] = 1, [1.5] = 1, [true] = 1, [false] = 1} do keys[#keys + 1] = tostring(key) end
    for i = 1, 501 do rows[i] = {key = i * 7 % 3, place = i} end
    table.sort(rows, function(a, b) return a.key < b.key end)
    for i = 2, #rows do
      local a, b = rows[i - 1], rows[i]
      stable = stable and (a.key < b.key or a.key == b.key and a.place < b.place)
    end
    return {count, table.concat(keys, ' '), stable, tostring(run), ('%s'):format({})})";
  const driven_run run(body);
  const std::string expected = R"(returns [1,"false true 1.5 2 a b",true,"the object `run`","table"])";
  CHECK(run.next() == expected);
  CHECK(run.replayed() == expected);
}

TEST_CASE("lua workflows: a long run keeps its coroutine, and its replay has a budget for each step") {
  driven_run run(
      "total = 0 for i = 1, 1000 do for j = 1, 12000 do end\n"
      "total = total + run:call(to('tally', 't' .. total % 7, {'add'})).version end return total");
  for (std::uint64_t version = 1; version <= 1000; ++version) {
    if (version % 333 == 30) CHECK(run.next() == run.replayed());
    run.step({.version = version});
  }
  CHECK(run.replayed() == "returns 500500");
  run.state.history.front().plan.signature = "a replay would notice this";
  CHECK(run.next() == "returns 500500");
  CHECK_HAS(run.replayed(), "saga_diverged");
}

TEST_CASE("lua workflows: a run whose coroutine was evicted replays") {
  driven_run run("run:sleep(1) run:sleep(2) run:sleep(3)");
  run.step();
  run.step();
  run.state.history.front().plan.signature += " changed";
  CHECK(run.next() == "sleep");
  std::vector<std::unique_ptr<sagas::workflow_session>> others;
  const auto history = std::exchange(run.state.history, {});
  while (others.size() < repl::machine_coroutines_max)
    REQUIRE(driven_run::decision_of(*others.emplace_back(run.open()), run.state));
  run.state.history = history;
  CHECK_HAS(run.next(), "saga_diverged");
}

TEST_CASE("lua workflows: runs that are suspended on one machine keep their own globals") {
  driven_run run("count = (count or 0) + 1 run:sleep(1) count = count + 1 return count");
  const auto other = run.open();
  REQUIRE(driven_run::text_of(*other, run.state) == "sleep");
  run.step();
  CHECK(run.next() == "returns 2");
  CHECK(driven_run::text_of(*other, run.state) == "returns 2");
}

TEST_CASE("lua workflows: a coroutine that holds too much memory is not kept") {
  driven_run run(
      "local block, blocks = ('x'):rep(1 << 16), {}\n"
      "for i = 1, 300 do blocks[i] = block .. i end run:sleep(1) run:sleep(2) return #blocks");
  run.step();
  run.step();
  CHECK(run.next() == "returns 300");
  run.state.history.pop_back();
  run.session = run.open();
  REQUIRE(run.next() == "sleep");
  run.state.history.front().plan.signature += " changed";
  CHECK_HAS(run.next(), "saga_diverged");
}

TEST_CASE("lua workflows: threads that compete for a machine get the same decisions") {
  driven_run run(
      "local sum = 0 for i = 1, 30 do sum = sum + run:call(state_of('tally', 't' .. sum)).seen[1] end return sum");
  const auto& tally_state = run.domains.front().aggregates.front()->contract().state();
  std::vector<std::pair<sagas::run::state, std::string>> expected;
  for (int step = 0; step <= 30; ++step) {
    expected.emplace_back(run.state, run.next());
    if (step < 30) run.step({.body = *schema::to_message(tally_state, R"({"seen":[2]})"), .version = 1});
  }
  REQUIRE(expected.back().second == "returns 60");
  std::atomic<int> differences = 0;
  const auto compete = [&] {
    for (int round = 0; round < 30; ++round) {
      const auto session = run.open();
      for (const auto& [state, text] : expected) differences += driven_run::text_of(*session, state) == text ? 0 : 1;
    }
  };
  std::thread other(compete);
  compete();
  other.join();
  CHECK(differences == 0);
}

TEST_CASE("lua workflows: a wrong declaration is reported with its place") {
  CHECK_HAS(fault_of_script(flow("", "steps = {}, ")), "either `run` or `steps`");
  CHECK_HAS(fault_of_script("saga('flow', {run = 1})"), "write run = function(run, input)");
  CHECK_HAS(fault_of_script(flow("", "owner_signals = {'no way'}, ")), "a signal's name must be");
}

TEST_CASE("lua schedules: a declaration is checked against its saga, wherever that is defined") {
  const auto with = [](const std::string& keys) {
    return "schedule('daily', {" + keys +
           "})\nsaga('bill', {input = {due_at = 'instant', late_fee = 'money'}, run = function() end})";
  };
  const auto domains = scripted_node::checked(domains_of_script(
      with("cron = '0 9 * * *', saga = 'bill', input = {late_fee = eur(1)}, time_field = 'due_at', missed = 'all'")));
  const auto& schedule = domains.front().schedules.at(0);
  CHECK(schedule.input == R"({"lateFee":{"currency":"EUR","minor":100}})");
  CHECK(schedule.time_field == "dueAt");
  for (const auto& [keys, message] : {std::pair{"saga = 'bill'", "needs either cron"},
                                      {"cron = '0 25 * * *', saga = 'bill'", "schedule_rule_invalid"},
                                      {"rule = '@daily', saga = 'bil'", "schedule_saga_unknown"},
                                      {"rule = '@daily', saga = 'bill', input = {fee = 1}", "schedule_input_invalid"},
                                      {"rule = '@daily', saga = 'bill', overlap = 'never'", "(overlap)"},
                                      {"rule = '@daily', saga = 'bill', zone = 1", "(zone)"}}) {
    CHECK_HAS(fault_of_script(with(keys)), "rules.lua:1: schedule daily: ");
    CHECK_HAS(fault_of_script(with(keys)), message);
  }
}

TEST_CASE("lua helpers: handlers can capture them, and a file's own global hides one") {
  const auto with = [](const std::string& before, const std::string& value) {
    scripted_node node(before +
                       " aggregate('note', {state = {}, commands = {go = {}}, events = {}, evolve = function() end, "
                       "decide = function() reject('said', tostring(" +
                       value + ")) end})");
    return node.ask("note/a", R"({"go": {}})");
  };
  CHECK_HAS(with("local encode, none = json.encode, json.null", "encode{none}"), "said: [null]");
  CHECK_HAS(with("local json = 5", "json"), "said: 5");
  CHECK_HAS(with("json = 5", "json"), "attempt to read a nil value (global 'json')");
}

TEST_CASE("lua aggregates: an upcaster converts a replaced event, and an event deletes its entity") {
  const auto purse = [](const std::string& upcast, const std::string& since = ", since = 2") {
    return "aggregate('purse', {state = {cents = 'integer'}, commands = {earn = {}, close = {}}, events = "
           "{points_earned "
           "= {points = 'integer'}, closed = {deletes = true}, credited = {cents = 'integer'" +
           since + "}}, upcast = {" + upcast +
           "}, decide = function(_, c) return c[1] == 'earn' and {'points_earned', points = 2} or {'closed'} end, "
           "evolve = function(s, e) if e[1] == 'credited' then s.cents = s.cents + e.cents end end})\n";
  };
  const std::string upcast =
      "points_earned = {to = 'credited', convert = function(e) return {cents = e.points * 100} end}";
  scripted_node node(
      purse(upcast) + tally +
      "saga('copy', {input = {n = 'integer'}, starts = {['purse.credited'] = function(e) return 'a', {n = "
      "e.cents // 10} end}, run = function(run, input) run:call(to('tally', 'out', {'add', n = input.n})) end})");
  CHECK(node.ask("purse/a", R"({"earn": {}})") == "");
  node.here.advance(1s);
  CHECK(node.state("purse/a") == R"({"cents":200})");
  CHECK(node.state("tally/out") == R"({"seen":[20]})");
  CHECK(node.ask("purse/a", R"({"close": {}})") == "");
  CHECK_HAS(node.ask("purse/a", R"({"earn": {}})"), "entity_deleted");
  CHECK_HAS(fault_of_script(purse(upcast, "")), "give it a higher `since`");
  CHECK_HAS(fault_of_script(purse("points_earned = {to = 'credited'}")), "write OLD = {to");
  CHECK_HAS(fault_of_script(purse("points_earned = {to = 'paid', convert = function() end}")),
            "`events` has no `paid`");
}

}  // namespace repl_defined_tests
