#pragma once

struct lua_State;

namespace bv::repl {

/// Lua looks at a script between its instructions, and a function of its own library that works
/// long is one of them. From here on each of those is charged for, before it begins, what it
/// will cost with the arguments that it has: so none works for longer than a script may.
void charge_for_library(lua_State* in);

}  // namespace bv::repl
