#include "tools/server/lua/interpreter/sandbox/patterns.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <memory>
#include <string>

#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/sandbox/strings.hpp"

namespace repl_session_tests {

using namespace bv;
using namespace bv::repl;

namespace {

/// What a chunk gives, all its values as one text.
std::string evaluated(lua_State* in, const std::string& chunk) {
  if (luaL_dostring(in, chunk.c_str()) != LUA_OK) {
    lua_settop(in, 0);
    return "error";
  }
  std::string all;
  for (int i = 1; i <= lua_gettop(in); ++i) {
    all.append(luaL_tolstring(in, i, nullptr)).append("|");
    lua_pop(in, 1);
  }
  lua_settop(in, 0);
  return all;
}

std::string lua_literal(const std::string& text) {
  std::string made = "\"";
  for (const char c : text) made.append(c == '\\' || c == '"' ? "\\" : "").append(1, c);
  return made + "\"";
}

}  // namespace

TEST_CASE("patterns: they find what Lua's own functions find") {
  const std::unique_ptr<lua_State, void (*)(lua_State*)> theirs(luaL_newstate(), lua_close);
  luaL_openlibs(theirs.get());
  machine ours({}, true);
  luaL_openlibs(ours.state());
  open_strings(ours.state());

  // Parts of patterns, so that most of what is put together is one.
  const auto part = rc::gen::element<std::string>("a", "b", ".", "%a", "%W", "[ab]", "[^a]", "[a-c%d]", "[]]", "[^]x]",
                                                  "[a-]", "a*", "b+", ".-", "b?", "%a*", "(a)", "(", ")", "()", "%1",
                                                  "%b()", "%f[%w]", "^", "$", "-", "%%", "%.");
  CHECK(rc::check([&] {
    const auto parts = *rc::gen::container<std::vector<std::string>>(part);
    std::string what;
    for (const auto& one : parts) what += one;
    const auto subject =
        *rc::gen::container<std::string>(rc::gen::element('a', 'b', 'c', '(', ')', '1', ' ', '.', ']', '-'));
    for (const std::string call :
         {"string.find(S, P)", "string.match(S, P, 2)", "string.match(S, P, -2)", "string.gsub(S, P, '<%0>')",
          "string.gsub(S, P, '%1', 2)", "string.gsub(S, P, {a = 'A', b = false})",
          "(function() local t = {} for x, y in string.gmatch(S, P) do t[#t + 1] = tostring(x) .. tostring(y) end "
          "return table.concat(t, ',') end)()"}) {
      const auto chunk = "local S, P = " + lua_literal(subject) + ", " + lua_literal(what) + " return " + call;
      const auto expected = evaluated(theirs.get(), chunk);
      // Lua sees what is wrong only when it gets there; we always do.
      const auto found = evaluated(ours.state(), chunk);
      if (found == "error") {
        const bool known_good = pattern::parse(what, true).has_value() && call.find("%1") == call.npos;
        RC_ASSERT(!known_good || expected == "error");
      } else {
        RC_LOG() << chunk << "\n";
        RC_ASSERT(found == expected);
      }
    }
  }));
}

TEST_CASE("patterns: a captured place is no text that can come again") {
  search_budget budget{1000};
  CHECK_FALSE(*pattern::parse("()%1", true)->find("", 0, budget));
  CHECK(*pattern::parse("(a*)%1", true)->find("", 0, budget));
}

TEST_CASE("patterns: what is malformed is told") {
  for (const char* const wrong : {"(", ")", "[a", "%", "%b(", "%fa", "%1", "(%1)", "(()", "[%"}) {
    CAPTURE(wrong);
    REQUIRE_FALSE(pattern::parse(wrong, true));
    CHECK(pattern::parse(wrong, true).error().code == "bad_pattern");
  }
}

TEST_CASE("patterns: a search that would take for ever ends") {
  search_budget budget{100'000};
  std::string hard;
  for (int i = 0; i < 20; ++i) hard += "a-";
  const auto found = pattern::parse(hard + "b", true)->find(std::string(200, 'a'), 0, budget);
  REQUIRE_FALSE(found);
  CHECK(found.error().code == "too_slow");
  CHECK(budget.steps == 0);
}

}  // namespace repl_session_tests
