#pragma once

#include "base/schema/contract.hpp"
#include "sim/plan/source_hints.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {

/// Adds the constants in a definition's functions, and for a saga the fields that it may read from a signal.
void add_source_hints(sim::source_hints& hints, const rules_text& rules, std::string_view saga = {});

/// Handlers mention their commands and events by name, which suggests nothing.
void drop_member_names(sim::source_hints& hints, const schema::aggregate_contract& type);

}  // namespace bv::repl
