#pragma once

#include <string_view>

#include "base/result.hpp"

struct lua_State;

namespace bv::repl {

// Errors that scripts see: tables with `code`, `message`, `context`, `kind` as result<T> has them,
// and `position`, where the script was. As text: "cart_full: a cart holds at most 100 lines (sku)".

/// Pushes the error as a table.
void push_error(lua_State* in, const error& what);
[[noreturn]] void raise(lua_State* in, const error& what);
[[noreturn]] void raise_invalid(lua_State* in, std::string_view code, std::string message, std::string context = {});

/// What was raised, whatever that is: texts and others are `script_failed`. May run a script's __tostring.
error error_at(lua_State* in, int index);

/// For lua_pushlstring and its like.
void push_text(lua_State* in, std::string_view text);
/// Of a value that is a text.
std::string_view text_at(lua_State* in, int index);
/// As luaL_checkstring, luaL_optstring with "", and luaL_tolstring, but with the bytes after a NUL too.
std::string text_argument(lua_State* in, int index);
std::string optional_text_argument(lua_State* in, int index);
std::string printed_text(lua_State* in, int index);

}  // namespace bv::repl
