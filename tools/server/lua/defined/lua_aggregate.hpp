#pragma once

#include <memory>
#include <string>

#include "base/result.hpp"
#include "runtime/entities/aggregate.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {

/// An aggregate whose rules are Lua: to the runtime it is one as others. `rules` returns {decide = …, evolve = …},
/// and `wake_up` if a command of the contract is the timer's. Errors: `bad_declaration`, as pure_functions::load.
result<std::unique_ptr<runtime::aggregate_type>> make_lua_aggregate(
    std::shared_ptr<const schema::aggregate_contract> contract, rules_text rules);

/// Whether the contract says that the entity's timer sends that command.
bool is_timers(const schema::aggregate_contract& contract, std::uint16_t command);

}  // namespace bv::repl
