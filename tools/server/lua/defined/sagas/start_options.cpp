#include "tools/server/lua/defined/sagas/start_options.hpp"

#include <algorithm>
#include <array>

#include "tools/server/lua/defined/sagas/arguments.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

void read_owner_and_signal(lua_State* in, int index, sagas::call& start) {
  const int top = lua_gettop(in);
  if (lua_getfield(in, index, "owner") != LUA_TNIL)
    start.owner = lua_toboolean(in, -1) == 0 ? "" : string_argument(in, -1, R"({owner = "USER"}, or false for none)");
  const bool has_signal = lua_getfield(in, index, "signal") != LUA_TNIL;
  const bool has_payload = lua_getfield(in, index, "payload") != LUA_TNIL;
  if (has_payload && !has_signal) raise_misuse(in, "a start with a `payload` needs a `signal`");
  if (has_signal) start.signal = {signal_argument(in, -2), payload_argument(in, lua_gettop(in))};
  lua_settop(in, top);
}

/// `names` are in the order of the enumerators. The first is the default.
template <class Choice>
Choice choice_option(lua_State* in, int index, const char* option, const std::array<std::string_view, 3>& names) {
  const int type = lua_getfield(in, index, option);
  const auto chosen =
      type == LUA_TNIL ? names.begin() : std::ranges::find(names, type == LUA_TSTRING ? text_at(in, -1) : "");
  if (chosen == names.end())
    raise_misuse(in, "`" + std::string(option) + "` must be \"" + std::string(names[0]) + "\", \"" +
                         std::string(names[1]) + "\" or \"" + std::string(names[2]) + "\"");
  lua_pop(in, 1);
  return static_cast<Choice>(chosen - names.begin());
}

bool boolean_option(lua_State* in, int index, const char* option, bool absent) {
  const int type = lua_getfield(in, index, option);
  if (type != LUA_TNIL && type != LUA_TBOOLEAN) raise_misuse(in, "`" + std::string(option) + "` must be true or false");
  const bool value = type == LUA_TNIL ? absent : lua_toboolean(in, -1) != 0;
  lua_pop(in, 1);
  return value;
}

}  // namespace

void read_start_options(lua_State* in, int index, sagas::call& start) {
  if (has_options(in, index, {"owner", "signal", "payload"}, "a start")) read_owner_and_signal(in, index, start);
}

void read_child_options(lua_State* in, int index, sagas::call& start) {
  if (!has_options(in, index,
                   {"owner", "signal", "payload", "restarts", "on_failure", "on_parent_end", "wait", "detached"},
                   "to_saga"))
    return;
  read_owner_and_signal(in, index, start);
  auto& child = start.child;
  child.restarts_max = static_cast<std::uint16_t>(count_option(in, index, "restarts", 0, sagas::child_restarts_max));
  child.on_failure =
      choice_option<sagas::child_failure>(in, index, "on_failure", {"compensate", "continue", "escalate"});
  child.on_parent_end =
      choice_option<sagas::parent_end>(in, index, "on_parent_end", {"cancel_if_compensated", "cancel", "abandon"});
  const bool detached = boolean_option(in, index, "detached", false);
  child.waits = boolean_option(in, index, "wait", !detached);
  if (!detached) return;
  if (child.waits || child.on_parent_end == sagas::parent_end::cancel)
    raise_misuse(in, "a run neither waits for a `detached` child nor cancels it");
  child.on_parent_end = sagas::parent_end::abandon;
}

}  // namespace bv::repl
