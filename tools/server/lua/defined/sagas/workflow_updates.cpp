#include "tools/server/lua/defined/sagas/workflow_updates.hpp"

#include <string>
#include <utility>

#include "tools/server/lua/defined/sagas/arguments.hpp"
#include "tools/server/lua/defined/sagas/workflow_run.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

sagas::replay& replay_of(lua_State* in) { return workflow_context_of(in).progress.replay; }

/// An explicit nil stands for a sender that does not wait, so it must not select the last signal.
std::string request_argument(lua_State* in, int index) {
  if (index > workflow_context_of(in).arguments) return replay_of(in).last_request();
  return lua_isnil(in, index) ? "" : std::string(string_argument(in, index, "the fourth result of run:wait"));
}

}  // namespace

int run_publish(lua_State* in) {
  replay_of(in).publish(lua_isnil(in, 2) ? "null" : encode_json(in, 2));
  return 0;
}

int run_set_attributes(lua_State* in) {
  constexpr std::string_view usage =
      R"(run:set_attributes({city = "Oslo"}) with strings, numbers and true, or false to remove one)";
  if (!lua_istable(in, 2)) raise_misuse(in, "write " + std::string(usage));
  for (lua_pushnil(in); lua_next(in, 2) != 0; lua_pop(in, 1)) {
    std::string name(string_argument(in, -2, usage));
    if (!is_signal_name(name))
      raise_misuse(in, "an attribute's name must be up to 64 letters, digits, '.', '_' and '-'");
    std::string value;
    if (lua_toboolean(in, -1) != 0)
      value = lua_type(in, -1) == LUA_TNUMBER || lua_isboolean(in, -1) ? encode_json(in, lua_gettop(in))
                                                                       : std::string(string_argument(in, -1, usage));
    replay_of(in).set_attribute(std::move(name), std::move(value));
  }
  return 0;
}

int run_admit(lua_State* in) {
  std::string user(string_argument(in, 2, R"(run:admit("USER", {"SIGNAL"}))"));
  replay_of(in).admit({std::move(user), lua_isnil(in, 3) ? std::vector<std::string>() : signals_argument(in, 3)});
  return 0;
}

int run_respond(lua_State* in) {
  replay_of(in).respond({request_argument(in, 3), lua_isnil(in, 2) ? "" : encode_json(in, 2), {}});
  return 0;
}

int run_reject_signal(lua_State* in) {
  constexpr std::string_view usage = R"(run:reject_signal("CODE", "MESSAGE"))";
  sagas::run::fault fault{{},
                          std::string(string_argument(in, 2, usage)),
                          std::string(lua_isnil(in, 3) ? "" : string_argument(in, 3, usage)),
                          {}};
  replay_of(in).respond({request_argument(in, 4), {}, std::move(fault)});
  return 0;
}

int run_patched(lua_State* in) {
  const std::string name(string_argument(in, 2, R"(run:patched("NAME"))"));
  lua_pushboolean(in, replay_of(in).patched(workflow_context_of(in).state, name) ? 1 : 0);
  return 1;
}

int run_uuid(lua_State* in) {
  const auto& context = workflow_context_of(in);
  push_text(in, replay_of(in).uuid(context.run, context.state));
  return 1;
}

int run_random(lua_State* in) {
  const auto& context = workflow_context_of(in);
  lua_pushnumber(in, replay_of(in).random(context.run, context.state));
  return 1;
}

int run_now(lua_State* in) {
  const auto& context = workflow_context_of(in);
  push_instant(in, context.progress.replay.now(context.state));
  return 1;
}

}  // namespace bv::repl
