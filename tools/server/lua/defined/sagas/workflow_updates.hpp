// The methods of `run` that are not steps. Index 1 is `run` itself.
#pragma once

struct lua_State;

namespace bv::repl {

int run_publish(lua_State* in);
int run_set_attributes(lua_State* in);
int run_admit(lua_State* in);
int run_respond(lua_State* in);
int run_reject_signal(lua_State* in);
int run_patched(lua_State* in);
int run_uuid(lua_State* in);
int run_random(lua_State* in);
int run_now(lua_State* in);

}  // namespace bv::repl
