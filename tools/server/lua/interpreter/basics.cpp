// What prelude.lua needs besides actors: errors, printing, a clock.
#include <boost/json/serialize.hpp>
#include <chrono>

#include "sagas/engine/call.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/library.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/prelude.hpp"
#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"
#include "tools/server/lua/interpreter/values/helpers.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"

namespace bv::repl {
namespace {

/// fail(code, message, context)
int fail(lua_State* in) {
  raise_invalid(in, text_argument(in, 1), text_argument(in, 2), optional_text_argument(in, 3));
}

/// raw(table, name): as rawget, whatever the script has made of that.
int raw(lua_State* in) {
  lua_settop(in, 2);
  lua_rawget(in, 1);
  return 1;
}

/// Seconds that pass evenly.
int clock(lua_State* in) {
  lua_pushnumber(in, std::chrono::duration<double>(environment::of(in).work.now().time_since_epoch()).count());
  return 1;
}

/// A value in one line.
int text(lua_State* in) {
  constexpr std::size_t shown_max = 1000;
  auto shown = boost::json::serialize(json_at(in, 1));
  if (shown.size() > shown_max) shown = shown.substr(0, shown_max) + "…";
  push_text(in, shown);
  return 1;
}

/// saga_id(name, id): the ID of a run.
int run_id(lua_State* in) {
  push_text(in, sagas::saga_id(text_argument(in, 1), text_argument(in, 2)));
  return 1;
}

/// saga_input(table): as JSON.
int run_input(lua_State* in) {
  luaL_checktype(in, 1, LUA_TTABLE);
  push_text(in, encode_json(in, 1, json_style::saga_input));
  return 1;
}

int print(lua_State* in) {
  std::vector<boost::json::value> said;
  for (int i = 1; i <= lua_gettop(in); ++i) said.push_back(json_at(in, i));
  const auto& to = environment::of(in).options.print;
  if (to) to(said);
  return 0;
}

}  // namespace

void open_checks(lua_State* in) {
  load_without_lines(in, checks, "=checks");
  lua_newtable(in);
  set_functions(in, {{"fail", fail}, {"raw", raw}, {"text", text}});
  lua_call(in, 1, 0);
}

void open_basics(lua_State* in) {
  lua_register(in, "print", print);
  set_functions(
      in,
      {{"fail", fail}, {"raw", raw}, {"clock", clock}, {"text", text}, {"saga_id", run_id}, {"saga_input", run_input}});
  push_helpers(in);
  lua_setfield(in, -2, "helpers");
}

}  // namespace bv::repl
