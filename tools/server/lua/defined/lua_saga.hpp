#pragma once

#include <memory>
#include <vector>

#include "sagas/engine/definition.hpp"
#include "sagas/engine/reaction.hpp"
#include "sagas/engine/resilience/downstream.hpp"
#include "tools/server/lua/defined/messages.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {

/// One version of a saga, and what starts it.
struct lua_saga {
  sagas::definition steps;
  std::vector<sagas::reaction> starts;
};

/// Of saga("book_seats", {input = …, starts = …, steps = …}). The contracts must outlive it, and a node that hosts it
/// needs script_faults(). Errors: `bad_declaration`, `schema_invalid`, as pure_functions::load.
result<lua_saga> make_lua_saga(const actor_definition& what, const contracts_by_name& aggregates);

/// The version that a saga's declaration says; 1 if it says none. Errors: `bad_declaration`.
result<std::uint32_t> saga_version(const boost::json::object& declaration);

/// The service that a step calls if its script has failed: it refuses with that error. So the
/// saga is undone or parked as after any refusal, and tells the error as its reason.
std::shared_ptr<sagas::downstream> script_faults();

}  // namespace bv::repl
