#pragma once

#include <string>
#include <string_view>

#include "tools/server/lua/interpreter/sources/variables.hpp"

struct lua_State;

namespace bv::repl {

/// The text of the Lua function on top of the stack, as `function(…) … end`, or empty if it is not found. `chunk`: the
/// text that it was written in. Its upvalues get the names that `names` has for them.
std::string function_source(lua_State* in, std::string_view chunk, const new_names& names);

}  // namespace bv::repl
