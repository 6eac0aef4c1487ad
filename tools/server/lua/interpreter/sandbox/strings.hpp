#pragma once

struct lua_State;

namespace bv::repl {

/// Puts functions whose work is counted into Lua's table `string`.
void open_strings(lua_State* in);

}  // namespace bv::repl
