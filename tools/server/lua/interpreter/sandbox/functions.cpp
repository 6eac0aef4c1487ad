#include "tools/server/lua/interpreter/sandbox/functions.hpp"

#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {

void set_functions(lua_State* in, std::initializer_list<named_function> all) {
  for (const auto& [name, function] : all) {
    lua_pushcfunction(in, function);
    lua_setfield(in, -2, name);
  }
}

void open_metatable(lua_State* in, const char* name, std::initializer_list<named_function> events) {
  luaL_newmetatable(in, name);
  set_functions(in, events);
  lua_pushboolean(in, 0);
  lua_setfield(in, -2, "__metatable");
  lua_pop(in, 1);
}

}  // namespace bv::repl
