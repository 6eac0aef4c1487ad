// aggregate(), view() and saga(): a table of a script as a declaration and the text of its functions.
#include "tools/server/lua/interpreter/definition.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "base/schema/nearest.hpp"
#include "tools/server/lua/interpreter/captured.hpp"
#include "tools/server/lua/interpreter/library.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

constexpr std::array<const char*, 6> definition_words{"aggregate", "view", "saga", "invariant", "schedule", nullptr};

/// Its tables are neither too deep nor too many: capture_functions() has seen them.
boost::json::value declared_at(lua_State* in, int index) {
  luaL_checkstack(in, 8, nullptr);
  machine::of(in).charge(in, 10);
  index = lua_absindex(in, index);
  if (lua_isfunction(in, index)) return boost::json::string(declared_function);
  if (lua_isboolean(in, index)) return lua_toboolean(in, index) != 0;
  if (lua_isinteger(in, index) != 0) return lua_tointeger(in, index);
  if (lua_type(in, index) == LUA_TNUMBER) return lua_tonumber(in, index);
  if (const auto span = duration_at(in, index)) return std::chrono::duration<double>(*span).count();
  if (lua_type(in, index) == LUA_TSTRING) {
    machine::of(in).charge(in, text_at(in, index).size());
    return boost::json::string(text_at(in, index));
  }
  if (!lua_istable(in, index)) return nullptr;
  std::map<std::string, boost::json::value> members;
  for (lua_pushnil(in); lua_next(in, index) != 0; lua_pop(in, 1)) {
    const auto name = printed_text(in, -2);
    members.emplace(name, declared_at(in, -1));
  }
  const auto length = lua_rawlen(in, index);
  boost::json::array list;
  for (lua_Unsigned i = 1; i <= length && members.contains(std::to_string(i)); ++i)
    list.push_back(members.at(std::to_string(i)));
  if (!list.empty() && list.size() == members.size()) return list;
  return boost::json::object(members.begin(), members.end());
}

/// The functions of an aggregate are no part of its contract.
void take_out_rules(lua_State* in, boost::json::object& declaration) {
  std::vector<std::string_view> written;
  for (const auto& [key, value] : declaration) written.emplace_back(key);
  for (const std::string name : {"decide", "evolve", "wake_up"}) {
    const int type = lua_getfield(in, 2, name.c_str());
    lua_pop(in, 1);
    if (type == LUA_TFUNCTION || (type == LUA_TNIL && name == "wake_up")) continue;
    const auto near = type == LUA_TNIL ? schema::nearest_name(name, written) : "";
    raise_invalid(in, "bad_declaration",
                  "an aggregate needs `" + name + "`, a function" +
                      (near.empty() ? "" : "; is `" + std::string(near) + "` meant to be it?"),
                  name);
  }
  boost::json::object rest;
  for (const auto& [key, value] : declaration)
    if (key != "decide" && key != "evolve" && key != "wake_up") rest[key] = value;
  declaration = std::move(rest);
}

/// define(kind, name, definition)
int define(lua_State* in) {
  auto& around = environment::of(in);
  if (!around.options.define)
    raise(in, {error_kind::unavailable,
               "not_allowed",
               "this node does not accept definitions from a session: use --embedded, use --lua FILE with --sim, or "
               "list the file in its config (docs/develop/lua.md)",
               {}});
  const auto kind = static_cast<definition_kind>(luaL_checkoption(in, 1, nullptr, definition_words.data()));
  lua_remove(in, 1);
  const auto definition = definition_in(in, kind, around.chunk);
  result<void> done;
  around.lua.run_uncharged([&] { done = around.options.define(definition); });
  if (!done) raise(in, done.error());
  return 0;
}

}  // namespace

std::string_view word_for(definition_kind kind) { return definition_words.at(static_cast<std::size_t>(kind)); }

actor_definition definition_in(lua_State* in, definition_kind kind, std::string_view chunk) {
  const auto usage = "write " + std::string(word_for(kind)) + "(\"NAME\", {…}), with its parts by name";
  if (lua_type(in, 1) != LUA_TSTRING || !lua_istable(in, 2)) raise_invalid(in, "bad_declaration", usage);
  lua_settop(in, 2);
  actor_definition made{std::string(text_at(in, 1)), {}, capture_functions(in, 2, chunk), kind};
  auto declared = declared_at(in, 2);
  if (!declared.is_object()) raise_invalid(in, "bad_declaration", usage);
  made.declaration = std::move(declared.get_object());
  if (kind == definition_kind::aggregate) take_out_rules(in, made.declaration);
  if (kind == definition_kind::schedule && lua_getfield(in, 2, "input") != LUA_TNIL) {
    if (!lua_istable(in, -1)) raise_invalid(in, "bad_declaration", "a schedule's `input` must be a table", "input");
    made.declaration["input"] = encode_json(in, -1, json_style::saga_input);  // it may hold money and instants
  }
  return made;
}

void open_definitions(lua_State* in) { set_functions(in, {{"define", define}}); }

}  // namespace bv::repl
