#pragma once

#include <string_view>

struct lua_State;

namespace bv::repl {

/// Lua's libraries. Unless `unsafe`, without those that reach files, programs or
/// compiled code, and with guards (guards.lua) where a machine could not end a script.
void open_sandbox(lua_State* in, bool unsafe);

/// As luaL_loadbuffer, but never compiled code, which nothing checks.
int load_text(lua_State* in, std::string_view text, std::string_view name);
/// Loads a part of the program whose places are of no interest to scripts; raises an error if it can't be.
void load_without_lines(lua_State* in, std::string_view text, std::string_view name);

}  // namespace bv::repl
