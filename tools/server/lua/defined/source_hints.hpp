#pragma once

#include "sim/plan/source_hints.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {

/// Adds the constants in a definition's functions, and for a saga the fields that it may read from a signal.
void add_source_hints(sim::source_hints& hints, const rules_text& rules, std::string_view saga = {});

}  // namespace bv::repl
