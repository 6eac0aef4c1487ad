#include "tools/server/lua/interpreter/sandbox/errors.hpp"

#include <cstdlib>
#include <string>
#include <utility>

#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

const char* const error_metatable = "bv.error";
constexpr std::string_view typed = "=input";  ///< who typed a line sees it

std::string text_field(lua_State* in, int table, const char* name) {
  const int type = lua_getfield(in, table, name);
  std::string text = type == LUA_TSTRING ? std::string(text_at(in, -1)) : std::string();
  lua_pop(in, 1);
  return text;
}

bool has_tostring(lua_State* in, int index) {
  const bool found = luaL_getmetafield(in, index, "__tostring") != LUA_TNIL;
  if (found) lua_pop(in, 1);
  return found;
}

int error_to_text(lua_State* in) {
  push_text(in, describe(error_at(in, 1)));
  return 1;
}

/// Where the script is: the innermost function that has lines. Those of prelude.lua have none.
std::string script_position(lua_State* in) {
  lua_Debug at;
  for (int level = 0; lua_getstack(in, level, &at) != 0; ++level) {
    lua_getinfo(in, "Sl", &at);
    if (at.currentline > 0)
      return std::string_view(at.source) == typed ? ""
                                                  : std::string(at.short_src) + ":" + std::to_string(at.currentline);
  }
  return {};
}

}  // namespace

void push_text(lua_State* in, std::string_view text) { lua_pushlstring(in, text.data(), text.size()); }

std::string_view text_at(lua_State* in, int index) {
  std::size_t size = 0;
  const char* text = lua_tolstring(in, index, &size);
  return {text, size};
}

std::string text_argument(lua_State* in, int index) {
  luaL_checkstring(in, index);
  return std::string(text_at(in, index));
}

std::string optional_text_argument(lua_State* in, int index) {
  return lua_isnoneornil(in, index) ? std::string() : text_argument(in, index);
}

std::string printed_text(lua_State* in, int index) {
  luaL_tolstring(in, index, nullptr);
  std::string text(text_at(in, -1));
  lua_pop(in, 1);
  return text;
}

void push_error(lua_State* in, const error& what) {
  luaL_checkstack(in, 4, nullptr);
  lua_createtable(in, 0, 5);
  const auto set = [in](const char* name, std::string_view value) {
    push_text(in, value);
    lua_setfield(in, -2, name);
  };
  set("code", what.code);
  set("message", what.message);
  set("context", what.context);
  set("kind", to_string(what.kind));
  if (const auto position = script_position(in); !position.empty()) set("position", position);
  if (luaL_newmetatable(in, error_metatable) != 0) {
    lua_pushcfunction(in, error_to_text);
    lua_setfield(in, -2, "__tostring");
  }
  lua_setmetatable(in, -2);
}

void raise(lua_State* in, const error& what) {
  push_error(in, what);
  lua_error(in);
  std::abort();
}

void raise_invalid(lua_State* in, std::string_view code, std::string message, std::string context) {
  raise(in, {error_kind::invalid, std::string(code), std::move(message), std::move(context)});
}

error error_at(lua_State* in, int index) {
  luaL_checkstack(in, 4, nullptr);
  index = lua_absindex(in, index);
  if (lua_istable(in, index)) {
    if (auto code = text_field(in, index, "code"); !code.empty()) {
      auto message = text_field(in, index, "message");
      if (const auto position = text_field(in, index, "position"); !position.empty())
        message.insert(0, position + ": ");
      const auto kind = text_field(in, index, "kind");
      return {kind.empty() ? error_kind::invalid : error_kind_from(kind), std::move(code), std::move(message),
              text_field(in, index, "context")};
    }
  }
  // The text of a table or function is its address, which would differ between two runs of a simulation.
  const bool has_address = lua_istable(in, index) || lua_isfunction(in, index) || lua_isthread(in, index);
  if (has_address && !has_tostring(in, index))
    return {error_kind::invalid,
            "script_failed",
            std::string("the error is a ") + luaL_typename(in, index) + " without a code",
            {}};
  return {error_kind::invalid, "script_failed", printed_text(in, index), {}};
}

}  // namespace bv::repl
