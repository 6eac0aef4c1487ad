#include "tools/server/lua/defined/lua_view.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "runtime/handler_fault.hpp"
#include "tests/tools/server/lua/defined/scripted_node.hpp"

namespace repl_defined_tests {

using namespace bv;
using namespace bv::test;

namespace {

/// Numbers by tally. `on` is in line 3 of the file, the query in line 4.
std::string numbers(const std::string& query,
                    const std::string& on =
                        "if e.n == 0 then rows:remove({about.id, 5}) else rows:put({about.id, "
                        "e.n}, {n = e.n}) end") {
  return tally + "view('numbers', {row = {n = 'integer'},\non = {['tally.added'] = function(e, rows, about) " + on +
         " end},\nqueries = {find = {" + query + "}}})";
}

std::string asking(const std::string& body) {
  return "parameters = {id = 'text'}, ask = function(q, rows) " + body + " end";
}

/// The same with windows, and without rows of its own.
std::string windowed(const std::string& ask, const std::string& on = "rows:add_to_windows('sums', meta.id, {n = e.n})",
                     const std::string& series = "pane = minutes(1), keep = hours(1)") {
  return tally + "view('windowed', {windows = {sums = {" + series +
         "}}, on = {['tally.added'] = function(e, rows, meta) " + on +
         " end}, queries = {find = {parameters = {id = 'text'}, answer = {text = 'text'}, ask = function(q, rows) " +
         ask + " end}}})";
}

/// The window of the ten minutes up to the second minute of a hand_run_node, as "count sum min max".
const std::string summarize_window =
    "local w = rows:windows('sums', q.id, {size = minutes(10), step = minutes(1), at = at('2019-12-20T00:01:30Z')})[1] "
    "return {text = w.count.n and table.concat({w.count.n, w.sum.n, w.min.n, w.max.n}, ' ') or 'none'}";

}  // namespace

TEST_CASE("lua views: pages have the rows of a prefix in the order of their keys, of one tenant") {
  scripted_node on(numbers(asking("return rows:page(q.id)")));
  for (const int n : {10, -3, 5, 2, 0}) on.add("a", n);
  on.add("ab", 7);
  on.add("a", 8, "acme");
  CHECK(on.query("Find", R"({"id": "a"})") == R"({"items":[{"n":-3},{"n":2},{"n":10}],"lag":0})");
  CHECK(on.query("Find", R"({"id": "a"})", "acme") == R"({"items":[{"n":8}],"lag":0})");
  const auto first = boost::json::parse(on.query("Find", R"({"id": "a", "limit": 2})"));
  CHECK(first.at("items").as_array().size() == 2);
  CHECK(on.query("Find", R"({"id": "a", "cursor": )" + serialize(first.at("nextCursor")) + "}") ==
        R"({"items":[{"n":10}],"lag":0})");
  CHECK_HAS(on.query("Find", R"({"id": "a", "cursor": "x"})"), "cursor_invalid");
}

TEST_CASE("lua views: a query makes an answer of its own from a list") {
  scripted_node on(numbers("answer = {first = 'integer', count = 'integer'}, " +
                           asking("local all = rows:list(q.id, {descending = true, where = function(row) return "
                                  "row.n < 9 end}) return all[1] and {first = all[1].n, count = #all}")));
  for (const int n : {1, 9, 4}) on.add("a", n);
  CHECK(on.query("Find", R"({"id": "a"})") == R"({"count":2,"first":4,"lag":0})");
  CHECK_HAS(on.query("Find", R"({"id": "b"})"), "not_found");
}

TEST_CASE("lua views: a query that fails tells why") {
  for (const auto& [body, told] : {std::pair{"error('oh')", "rules.lua:4: oh"},
                                   {"while true do end", "script_limit"},
                                   {"rows:put('k', {})", "a query cannot change rows"},
                                   {"return rows.get('k')", "with a colon"},
                                   {"return rows:page({true})", "a key must be a string"},
                                   {"return rows:page(('k'):rep(2000))", "a key must not exceed"},
                                   {"return rows:page('k', {limit = 1})", "not `limit`"},
                                   {"return 7", "what `ask` returns must be a table"}})
    CHECK_HAS(scripted_node(numbers(asking(body))).query("Find", "{}"), told);
}

TEST_CASE("lua views: an event that fails stops its read model, and nothing else") {
  for (const auto& [body, told] : {std::pair{"rows:put('k', {m = 1})", "rules.lua:3: is not a field of NumbersRow"},
                                   {"rows:page('k')", "an event handler cannot be paginated"},
                                   {"for i = 1, 1e9 do rows:put(i, {}) end", "script_limit"}}) {
    scripted_node on(numbers(asking("return rows:page({})"), body));
    on.add("a", 1);
    CHECK_HAS(on.query("Find", "{}"), "view_stopped");
    CHECK_HAS(on.query("Find", "{}"), told);
    on.add("a", 2);
  }
}

TEST_CASE("lua views: the revision changes with the functions, not with the lines that they stand in") {
  const auto revision = [](const std::string& text) {
    return scripted_node::checked(domains_of_script(text)).front().views.front().rules->revision();
  };
  const auto text = numbers(asking(""), "rows:put(step, {})");
  CHECK(revision("local step = 1 " + text) == revision("-- a word\n\nlocal step = 1\n" + text));
  CHECK(revision("local step = 1 " + text) != revision("local step = 2 " + text));
}

TEST_CASE("lua views: a wrong declaration is told with its place") {
  const auto edited = [](const std::string& old, const std::string& fresh) {
    auto text = numbers(asking(""));
    return fault_of_script(text.replace(text.rfind(old), old.size(), fresh));
  };
  CHECK_HAS(edited("tally.added", "tally.addded"), "view numbers: tally has no event 'addded'; did you mean 'added'?");
  CHECK_HAS(edited("tally.added", "taly.added"), "did you mean 'tally'?");
  CHECK_HAS(edited("queries", "querys"), "did you mean `queries`?");
  CHECK_HAS(edited("parameters", "route = '/api/n/{who}', parameters"), "{who}, which is not a parameter of the query");
  CHECK_HAS(edited("parameters", "route = '/readyz', parameters"), "must begin with /api/");
  CHECK_HAS(edited("id = 'text'", "id = 'money'"), "is passed in a URL");
  CHECK_HAS(edited("id = 'text'", "limit = 'text'"), "are added automatically");
  CHECK_HAS(edited("queries", "per_shard = 'cart', queries"), "it is true, or the type of all events in `on`");
  CHECK_HAS(edited("queries", "per_shard = 1, queries"), "it is true, or the type of all events in `on`");
  CHECK_HAS(edited("find", "list_sagas"), "the program already has a query 'ListSagas'");
  CHECK_HAS(edited("numbers", "saga_list"), "the program already has a read model 'saga_list'");
}

TEST_CASE("lua views: windows summarize the values of one key and tenant") {
  scripted_node on(windowed(summarize_window));
  on.add("a", 7);
  on.here.advance(std::chrono::minutes{1});
  on.add("a", -2);
  on.add("b", 1);
  on.add("a", 50, "acme");
  on.here.advance(std::chrono::minutes{1});
  on.add("a", 9);
  CHECK_HAS(on.query("Find", R"({"id": "a"})"), R"("text":"2 5 -2 7")");
  CHECK_HAS(on.query("Find", R"({"id": "a"})", "acme"), R"("text":"1 50 50 50")");
  CHECK_HAS(on.query("Find", R"({"id": "c"})"), R"("text":"none")");
}

TEST_CASE("lua views: a handler learns that an event is too late, and can remove a key's windows") {
  scripted_node on(windowed(summarize_window,
                            "if e.n == 0 then rows:remove_windows('sums', meta.id) "
                            "elseif not rows:add_to_windows('sums', meta.id, {n = e.n}, meta.at - minutes(e.n)) then "
                            "rows:add_to_windows('sums', 'late', {n = e.n}) end",
                            "pane = minutes(1), keep = hours(1), lateness_max = minutes(5)"));
  for (const int n : {5, 6}) on.add("a", n);
  CHECK_HAS(on.query("Find", R"({"id": "a"})"), R"("text":"1 5 5 5")");
  on.add("a", 0);
  CHECK_HAS(on.query("Find", R"({"id": "a"})"), R"("text":"none")");
  CHECK_HAS(on.query("Find", R"({"id": "late"})"), R"("text":"1 6 6 6")");
}

TEST_CASE("lua views: the rows of windows are not listed") {
  scripted_node on(windowed("return {text = #rows:list({}) .. ' rows'}"));
  on.add("a", 1);
  CHECK_HAS(on.query("Find", "{}"), "0 rows");
}

TEST_CASE("lua views: a wrong use of windows says what would be right") {
  for (const auto& [ask, message] : {std::pair{"rows:windows('sum', 'a', {})", "one of the view's `windows`"},
                                     {"rows:windows('sums', 'a', {size = 90})", "multiples of `pane`"},
                                     {"rows:windows('sums', 'a', {size = 60, count = -1})", "`count` must be 1 to"},
                                     {"rows:windows('sums', 'a', {length = 60})", "write the options as in"},
                                     {"rows:add_to_windows('sums', 'a', {n = 1})", "a query cannot change rows"}})
    CHECK_HAS(scripted_node(windowed(ask)).query("Find", "{}"), message);
  for (const auto& [handler, message] : {std::pair{"rows:add_to_windows('sums', 'a', {n = 0.5})", "must be integers"},
                                         {"rows:add_to_windows('sums', 'a', {n = 1}, 5)", "must be an instant"},
                                         {"rows:windows('sums', 'a', {size = 60})", "only queries can read windows"}}) {
    scripted_node on(windowed("", handler));
    on.add("a", 1);
    CHECK_HAS(on.query("Find", "{}"), message);
  }
  CHECK_HAS(fault_of_script(windowed("", "", "pane = minutes(7), keep = minutes(70)")), "that divides a day");
  CHECK_HAS(fault_of_script(windowed("", "", "pane = minutes(1), kep = hours(1)")), "did you mean `keep`?");
}

TEST_CASE("lua views: an unknown time zone is the client's mistake, not the script's") {
  scripted_node on(
      windowed("rows:windows('sums', 'a', {size = days(1), zone = q.id})", "", "pane = minutes(15), keep = days(2)"));
  const auto response = on.query("Find", R"({"id": "Mars/Olympus"})");
  CHECK_HAS(response, "time_zone_unknown");
  CHECK(response.find(runtime::script_fault_context) == std::string::npos);
}

TEST_CASE("lua views: the revision changes with the windows") {
  const auto revision = [](const std::string& series) {
    return scripted_node::checked(domains_of_script(windowed("", "", series))).front().views.front().rules->revision();
  };
  CHECK(revision("pane = 60, keep = 3600") != revision("pane = 60, keep = 7200"));
}

}  // namespace repl_defined_tests
