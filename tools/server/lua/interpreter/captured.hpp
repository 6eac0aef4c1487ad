#pragma once

#include <string_view>

#include "tools/server/lua/session.hpp"

struct lua_State;

namespace bv::repl {

/// The functions in the table at `index`, as a chunk that returns a table with each of them at the same place. What
/// they use of the script's locals is copied into it, as it is now: functions, tables and values. `chunk`: the text
/// that they were written in, unless that is a module (module_loader). Raises `bad_declaration` for what has no
/// form as text.
rules_text capture_functions(lua_State* in, int index, std::string_view chunk);

}  // namespace bv::repl
