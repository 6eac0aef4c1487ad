#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"

#include <string>
#include <utility>

#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/library_costs.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/sandbox/prelude.hpp"
#include "tools/server/lua/interpreter/sandbox/strings.hpp"

namespace bv::repl {
namespace {

int refuse(lua_State* in) { raise_invalid(in, "not_allowed", text_argument(in, 1)); }

/// raw(table, name): rawget, which scripts may have replaced.
int raw_value(lua_State* in) {
  lua_settop(in, 2);
  lua_rawget(in, 1);
  return 1;
}

int set_any_metatable(lua_State* in) {
  luaL_checktype(in, 1, LUA_TTABLE);
  if (lua_type(in, 2) != LUA_TNIL) luaL_checktype(in, 2, LUA_TTABLE);
  if (luaL_getmetafield(in, 1, "__metatable") != LUA_TNIL)
    raise_invalid(in, "not_allowed", "this table's metatable is protected");
  lua_settop(in, 2);
  lua_setmetatable(in, 1);
  return 1;
}

/// checked(…): the same, unless the script is to be stopped.
int checked(lua_State* in) {
  machine::of(in).check(in);
  return lua_gettop(in);
}

/// caught(…): the same results of pcall. To catch an error takes Lua as long as the calls are deep.
int caught(lua_State* in) {
  if (lua_toboolean(in, 1) != 0) return lua_gettop(in);
  lua_Debug at;
  int depth = 1;
  while (lua_getstack(in, depth, &at) != 0) depth *= 2;
  machine::of(in).charge(in, static_cast<std::uint64_t>(depth));
  return lua_gettop(in);
}

int call_handler(lua_State* in) {
  // Lua counts no instructions while it handles an error that the machine raised.
  if (machine::of(in).stopped() != machine::stop::none) return 1;
  lua_pushvalue(in, lua_upvalueindex(1));
  lua_insert(in, 1);
  lua_call(in, lua_gettop(in) - 1, LUA_MULTRET);
  return lua_gettop(in);
}

/// guarded(handler): for xpcall.
int guarded(lua_State* in) {
  lua_settop(in, 1);
  lua_pushcclosure(in, call_handler, 1);
  return 1;
}

/// Those that reach nothing but the state itself.
void open_harmless_libraries(lua_State* in) {
  for (const auto& [name, open] : std::initializer_list<named_function>{{LUA_GNAME, luaopen_base},
                                                                        {LUA_COLIBNAME, luaopen_coroutine},
                                                                        {LUA_TABLIBNAME, luaopen_table},
                                                                        {LUA_STRLIBNAME, luaopen_string},
                                                                        {LUA_MATHLIBNAME, luaopen_math},
                                                                        {LUA_UTF8LIBNAME, luaopen_utf8}}) {
    luaL_requiref(in, name, open, 1);
    lua_pop(in, 1);
  }
  for (const char* name : {"dofile", "loadfile", "collectgarbage", "warn"}) {
    lua_pushnil(in);
    lua_setglobal(in, name);
  }
  lua_getglobal(in, LUA_STRLIBNAME);
  lua_pushnil(in);
  lua_setfield(in, -2, "dump");
  lua_pop(in, 1);
}

int append_code(lua_State*, const void* piece, std::size_t size, void* to) {
  static_cast<std::string*>(to)->append(static_cast<const char*>(piece), size);
  return 0;
}

}  // namespace

int load_text(lua_State* in, std::string_view text, std::string_view name) {
  return luaL_loadbufferx(in, text.data(), text.size(), std::string(name).c_str(), "t");
}

void load_without_lines(lua_State* in, std::string_view text, std::string_view name) {
  if (load_text(in, text, name) != LUA_OK) lua_error(in);
  std::string code;
  lua_dump(in, append_code, &code, 1);
  lua_pop(in, 1);
  luaL_loadbufferx(in, code.data(), code.size(), std::string(name).c_str(), "b");
}

void open_sandbox(lua_State* in, bool unsafe) {
  unsafe ? luaL_openlibs(in) : open_harmless_libraries(in);
  open_strings(in);
  if (unsafe) return;
  charge_for_library(in);
  load_without_lines(in, guards, "=guards");
  lua_newtable(in);
  set_functions(in, {{"refuse", refuse},
                     {"raw", raw_value},
                     {"setmetatable", set_any_metatable},
                     {"checked", checked},
                     {"caught", caught},
                     {"guarded", guarded}});
  lua_call(in, 1, 0);
}

}  // namespace bv::repl
