#pragma once

#include "base/schema/contract.hpp"
#include "runtime/log/event_log.hpp"

struct lua_State;

namespace bv::repl {

/// Pushes an event as a table: name, type, actor, version, at,
/// principal, payload. `of` null: its type is not known here.
void push_event(lua_State* in, const runtime::logged_event& what, const schema::aggregate_contract* of);

}  // namespace bv::repl
