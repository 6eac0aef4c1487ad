#pragma once

#include "sagas/engine/call.hpp"

struct lua_State;

namespace bv::repl {

/// Reads `{owner, signal, payload}` at the absolute `index`, where there may be nothing. Raises what is wrong with it.
void read_start_options(lua_State* in, int index, sagas::call& start);
/// The same for to_saga(), which also takes the options of supervision.
void read_child_options(lua_State* in, int index, sagas::call& start);

}  // namespace bv::repl
