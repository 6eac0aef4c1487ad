// What scripts must not be able to do, each ended with a clear error while the session goes on.
#include <ctime>

#include "tests/tools/server/lua/interpreter/scripts.hpp"

namespace repl_session_tests {

using namespace bv;
using namespace bv::test;

namespace {

/// Ends what is hostile in milliseconds.
repl::session_options tight() {
  repl::session_options how;
  how.bounds = {16 << 20, 2'000'000};
  return how;
}

/// Uses several times the processor time that tight() allows a script.
void use_processor() {
  for (const auto until = std::clock() + CLOCKS_PER_SEC / 5; std::clock() < until;) continue;
}

}  // namespace

TEST_CASE("repl: the time that the node takes to host a definition is not charged to the script") {
  auto how = tight();
  how.define = [](const repl::actor_definition&) {
    use_processor();
    return result<void>();
  };
  scripts on(how);
  const std::string handlers = "{decide = function() end, evolve = function() end}";
  CHECK(on.run("aggregate('coupon', " + handlers + ") for i = 1, 10000 do end return 'done'") == "\"done\"");
  CHECK(on.code("aggregate('voucher', " + handlers + ") while true do end") == "script_limit");
}

TEST_CASE("repl: the time that an extension takes is not charged to the script, and does not renew its limit") {
  auto how = tight();
  how.extension.library = "host = ...";
  how.extension.functions["slow"] = [](const boost::json::array&) -> result<boost::json::value> {
    use_processor();
    return nullptr;
  };
  how.extension.functions["quick"] = [](const boost::json::array&) -> result<boost::json::value> { return nullptr; };
  scripts on(how);
  CHECK(on.run("host.slow() for i = 1, 10000 do end return 'done'") == "\"done\"");
  CHECK(on.code("for i = 1, 1000000 do host.quick() end") == "script_limit");
}

TEST_CASE("repl: a hostile script is stopped, whatever it catches") {
  scripts on(tight());
  for (const std::string script : {
           "while true do end",
           "while true do pcall(function() while true do end end) end",
           "local function f() pcall(f) f() end f()",
           "xpcall(function() while true do end end, function() while true do end end)",
           "while true do coroutine.wrap(function() while true do end end)() end",
           "while true do coroutine.resume(coroutine.create(function() while true do end end)) end",
           "local t = {} for i = 1, math.huge do t[i] = i end",
           "local s = 'x' while true do s = s .. s end",
           "while true do local s = ('x'):rep(1000000) end",
           "local s = 'x' while true do pcall(function() s = s .. s end) end",
           "(''):rep(1e15)",
           "local t = {} while true do t[#t + 1] = ('x'):rep(1000000) .. #t end",
           "('x'):rep(200000):gsub('x', ('y'):rep(100))",
           "local t = {} for i = 1, 15 do t[i] = ('x'):rep(900000) .. i end return table.concat(t)",
           "('a'):rep(200):find(('a-'):rep(20) .. 'b')",
           "while true do pcall(string.find, ('a'):rep(200), ('a-'):rep(20) .. 'b') end",
           "table.move({}, 1, math.maxinteger - 1, 2)",
           "table.move({}, '5', '10000000000000', 1)",
           "table.concat(setmetatable({}, {__index = getmetatable, __metatable = ''}), '', 1, math.maxinteger)",
           "table.concat(setmetatable({}, {__index = getmetatable, __metatable = '', __len = function() return "
           "math.maxinteger end}))",
           "while true do table.unpack({}, 1, 200000) end",
           "local t = {} for i = 0, 62 do t[1 << i] = 1 t[(1 << i) + 1] = 1 end table.insert(t, 1, 1)",
           "(''):rep('1e15')",
           "local s = (' '):rep(1000000) while true do tonumber(s) end",
           "local s = ('x'):rep(1000000) while true do utf8.len(s) end",
           "local s = ('x'):rep(1000000) while true do utf8.offset(s, 1000000) end",
           "local s = ('x'):rep(1000000) while true do string.packsize(s) end",
           "local s = ('x'):rep(1000000) while true do s:format() end",
           "string.pack('c2000000000', '')",
           "local t = {} for i = 1, 100000 do t[i] = i end for i = 1, 100000 do t[i] = nil end while true do next(t) "
           "end",
           "local s = ('\\x80'):rep(1000000) local f = utf8.codes('') while true do pcall(f, s, 1) end",
           "local s = ('x'):rep(1000000) local t = s .. 'y' while true do local less = s < t end",
           "parallel(2, function() while true do end end)",
           "parallel(2, function() while true do coroutine.yield() end end)",
           "setmetatable(_G, {__index = function() while true do end end}) local x = nothing",
           "print(setmetatable({}, {__tostring = function() while true do end end}))",
           "error(setmetatable({}, {__tostring = function() while true do end end}))",
           "local t <close> = setmetatable({}, {__close = function() while true do end end})",
           "load(function() return 'x = 1 ' end)",
       }) {
    CAPTURE(script);
    const auto outcome = on.lua.evaluate(script);
    REQUIRE_FALSE(outcome);
    CAPTURE(outcome.error().message);
    CHECK(outcome.error().code == "script_limit");
  }
  CHECK(on.run("cart('a').version") == "0");
}

TEST_CASE("repl: what is charged for does what Lua's manual says, and its errors name the place in the script") {
  scripts on;
  CHECK(on.run("table.concat({1, 2, 3}, '-'), table.concat({1, 2, 3}, '-', 2), table.concat({1, 2, 3}, '-', 1, 2), "
               "table.concat({})") == R"("1-2-3" "2-3" "1-2" "")");
  CHECK(
      on.run(
          "table.concat(setmetatable({}, {__len = function() return 3 end, __index = function(_, i) return i end}))") ==
      R"("123")");
  CHECK(on.run("table.unpack({1, 2, 3})") == "1 2 3");
  CHECK(on.run("table.unpack({1, 2, 3}, 2)") == "2 3");
  CHECK(on.run("table.unpack({1, 2, 3}, '2', 2.0)") == "2");
  CHECK(on.run("table.concat(table.move({1, 2, 3}, '1', '3', 2))") == R"("1123")");
  CHECK(on.run("local t = {3, 1} table.insert(t, 2) table.insert(t, 1, 9) table.sort(t) table.remove(t) "
               "table.remove(t, 1) return table.concat(t)") == R"("23")");
  CHECK(on.run("('ab'):rep(2, '-'), ('%s'):format('x'), ('A'):lower(), ('a'):byte(), utf8.len('é'), tonumber('11', 2), "
               "load('return 1')()") == R"("ab-ab" "x" "a" 97 1 3 1)");
  CHECK(on.run("pcall(table.unpack, {}, 1, 1e9)").find("too many results") != std::string::npos);
  const auto wrong = on.lua.evaluate("\ntable.concat(nil)");
  REQUIRE_FALSE(wrong);
  CHECK(describe(wrong.error()).find(":2:") != std::string::npos);
  CHECK(describe(wrong.error()).find("'concat' (table expected") != std::string::npos);
}

TEST_CASE("repl: deep recursion is an error as others") {
  scripts on;
  CHECK(on.run("local function f() return 1 + f() end f()").find("stack overflow") != std::string::npos);
  CHECK(on.run("pcall(function() local function f() return 1 + f() end f() end)").starts_with("false "));
  CHECK(on.run("local t = {} t.t = t return t").size() < 2000);
}

TEST_CASE("repl: a script reaches neither files nor programs nor compiled code") {
  scripts on;
  CHECK(on.run("io, os, require, package, debug, dofile, loadfile, string.dump, collectgarbage") ==
        "null null null null null null null null null");
  CHECK(on.run("load('\\27Lua')").find("attempt to load a binary chunk") != std::string::npos);
  CHECK(on.run("load('\\27Lua', 'x', 'b')").find("attempt to load a binary chunk") != std::string::npos);
  CHECK(on.lua.evaluate("\x1bLua").error().message.find("binary") != std::string::npos);
  CHECK(on.code("setmetatable({}, {__gc = function() while true do end end})") == "not_allowed");
  CHECK(on.run("getmetatable(cart('a')), getmetatable(usd(1))") == "false false");
  CHECK(on.code("table.insert(setmetatable({}, {__len = function() return 1 << 50 end}), 1, 1)") == "not_allowed");
}

TEST_CASE("repl: who misses what only --unsafe brings is told so") {
  scripts on;
  for (const std::string line : {"os.time()", "io.open('x')", "require 'x'"})
    CHECK_MESSAGE(on.run(line).find("needs --unsafe") != std::string::npos, line);
  CHECK(on.run("ordr('x')").find("--unsafe") == std::string::npos);
}

TEST_CASE("repl: with --unsafe it may do all that Lua can") {
  scripts on({.unsafe = true});
  CHECK(on.run("type(io.open), type(os.execute), type(require)") == R"("function" "function" "function")");
}

TEST_CASE("repl: interrupt ends a loop, a wait, and what a script catches") {
  scripts on({.unsafe = true});
  for (const std::string script :
       {"while true do pcall(function() while true do end end) end", "sleep(1000)", "cart('a'):clear()",
        "watch('cart')", "parallel(10, function() sleep(1000) end)", "('a'):rep(200):find(('a-'):rep(20) .. 'b')"}) {
    CAPTURE(script);
    on.node.hold();
    std::atomic<bool> over = false;
    // It has no effect before the chunk runs, and must end it whenever it comes.
    std::thread presses([&] {
      while (!over) {
        on.lua.interrupt();
        std::this_thread::yield();
      }
    });
    const auto outcome = on.lua.evaluate(script);
    over = true;
    presses.join();
    on.node.release();
    REQUIRE_FALSE(outcome);
    CHECK(outcome.error().code == "interrupted");
  }
  CHECK(on.run("cart('a').version") == "0");
}

}  // namespace repl_session_tests
