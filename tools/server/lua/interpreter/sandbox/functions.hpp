#pragma once

#include <initializer_list>

struct lua_State;

namespace bv::repl {

struct named_function {
  const char* name;
  int (*function)(lua_State*);
};

/// Puts them into the table on top of the stack.
void set_functions(lua_State* in, std::initializer_list<named_function> all);

/// Names a kind of userdata and says how its values behave. Scripts can't reach the table.
void open_metatable(lua_State* in, const char* name, std::initializer_list<named_function> events);

}  // namespace bv::repl
