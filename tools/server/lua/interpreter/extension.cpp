// Functions that whoever opens a session gives to its scripts.
#include <boost/json.hpp>

#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/library.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"

namespace bv::repl {
namespace {

/// Values as JSON there and back; the function is an upvalue.
int call_function(lua_State* in) {
  const auto& function = *static_cast<const session_extension::function*>(lua_touserdata(in, lua_upvalueindex(1)));
  boost::json::array arguments;
  for (int i = 1; i <= lua_gettop(in); ++i) arguments.push_back(json_at(in, i));
  result<boost::json::value> given;
  machine::of(in).run_uncharged([&] { given = function(arguments); });
  if (!given) raise(in, given.error());
  if (given->is_null()) return 0;
  push_json(in, *given, nullptr);
  return 1;
}

}  // namespace

void open_extension(lua_State* in) {
  const auto& given = environment::of(in).options.extension;
  if (given.library.empty()) return;
  load_without_lines(in, given.library, "=library");
  lua_createtable(in, 0, static_cast<int>(given.functions.size()));
  for (const auto& [name, function] : given.functions) {
    lua_pushlightuserdata(in, const_cast<session_extension::function*>(&function));
    lua_pushcclosure(in, call_function, 1);
    lua_setfield(in, -2, name.c_str());
  }
  lua_call(in, 1, 0);
}

}  // namespace bv::repl
