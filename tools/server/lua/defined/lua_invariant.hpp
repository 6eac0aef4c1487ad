#pragma once

#include <vector>

#include <bitvelocity/invariant.hpp>
#include "sagas/engine/domain.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {

/// The invariant of invariant("within_capacity", {aggregate = "dock", check = function(state, event) … end}).
/// `hosted` supplies the aggregate. Errors: `bad_declaration`, and those of pure_functions::load.
result<invariant> make_lua_invariant(const actor_definition& what, const std::vector<domain>& hosted);

}  // namespace bv::repl
