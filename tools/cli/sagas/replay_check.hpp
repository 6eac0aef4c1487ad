#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "base/entity_key.hpp"
#include "sagas/engine/definition.hpp"

namespace bv::tools {

/// Why code cannot continue a run.
struct run_break {
  std::string code, message, remedy;
};

/// Replays an unfinished run against `known`, as far as the engine would need the code to finish it. It makes no call.
/// Blocks for up to `timeout` on a remote handler. An error means that the code could not be run, so nothing is known.
result<std::optional<run_break>> find_break(const sagas::definitions& known, const entity_key& key,
                                            const sagas::run::state& state, std::chrono::milliseconds timeout);

}  // namespace bv::tools
