#pragma once

#include <memory>
#include <vector>

#include "sagas/engine/domain.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {

/// A playbook with these invariants, such as invariant("within_capacity", {aggregate = "dock", check = function…}).
/// `hosted` supplies the aggregates. Errors: `bad_declaration`, and those of pure_functions::load.
result<std::shared_ptr<sim::playbook>> make_lua_playbook(const std::vector<const actor_definition*>& invariants,
                                                         const std::vector<domain>& hosted);

}  // namespace bv::repl
