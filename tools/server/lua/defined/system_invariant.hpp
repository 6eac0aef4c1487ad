#pragma once

#include "sim/plan/playbook.hpp"
#include "tools/server/lua/defined/core/messages.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {

/// Whether an invariant's declaration has `on` or `at_end`, and so spans entities.
bool spans_entities(const actor_definition& what);

/// The invariant of invariant("paid", {at_end = function(system) … end, on = {["order.shipped"] = function…}}). Its
/// `make` owns the texts of its description. Errors: `bad_declaration`, and those of pure_functions::load.
result<sim::invariant> make_lua_system_invariant(const actor_definition& what, const contracts_by_name& contracts);

/// Calls the function below its arguments on the stack, and raises an error unless it says that the invariant holds.
void call_invariant(lua_State* in, int arguments, std::string_view function_name);

}  // namespace bv::repl
