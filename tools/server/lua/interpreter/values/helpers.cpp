#include "tools/server/lua/interpreter/values/helpers.hpp"

#include "base/probes/probe.hpp"
#include "base/schema/valid_text.hpp"
#include "base/schema/validation.hpp"
#include "base/sha256.hpp"
#include "runtime/common/text.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/values/dates.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"

namespace bv::repl {
namespace {

const char helpers_key = 0;  ///< its address, in the registry

/// id_of_text(text): the same as bv::id_of_text.
int push_id_of_text(lua_State* in) {
  constexpr std::uint64_t steps_a_byte = 10;
  if (lua_type(in, 1) != LUA_TSTRING || !schema::is_utf8(text_at(in, 1)))
    raise_invalid(in, "wrong_type", "id_of_text takes a string in UTF-8");
  machine::of(in).charge(in, steps_a_byte * text_at(in, 1).size());
  push_text(in, to_hex(sha256(common::caseless(text_at(in, 1)))));
  return 1;
}

/// sometimes(name, condition): the same as bv::sometimes. Without a condition, the probe is reached.
int report_probe(lua_State* in) {
  if (lua_type(in, 1) != LUA_TSTRING || text_at(in, 1).empty())
    raise_invalid(in, "wrong_type", "sometimes takes a name and an optional condition");
  const bool holds = lua_gettop(in) < 2 || lua_toboolean(in, 2) != 0;
  if (holds && probe_scope::listener() != nullptr) reach_probe(schema::valid_text(text_at(in, 1)));
  return 0;
}

/// log(…) outside handlers, which may keep it in a local. Handlers get their own (script_log.hpp).
int log_nothing(lua_State*) { return 0; }

}  // namespace

void open_helpers(lua_State* in) {
  lua_newtable(in);
  open_dates(in);
  set_functions(in, {{"id_of_text", push_id_of_text}, {"sometimes", report_probe}, {"log", log_nothing}});
  push_json_library(in);
  lua_setfield(in, -2, "json");
  lua_rawsetp(in, LUA_REGISTRYINDEX, &helpers_key);
  lua_pushglobaltable(in);
  lua_newtable(in);
  push_helpers(in);
  lua_setfield(in, -2, "__index");
  lua_setmetatable(in, -2);
  lua_pop(in, 1);
}

void push_helpers(lua_State* in) { lua_rawgetp(in, LUA_REGISTRYINDEX, &helpers_key); }

}  // namespace bv::repl
