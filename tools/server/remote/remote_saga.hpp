#pragma once

#include <functional>
#include <vector>

#include "sagas/engine/definition.hpp"
#include "sagas/engine/reaction.hpp"
#include "tools/server/remote/catalog.hpp"
#include "tools/server/remote/json/json_value.hpp"

namespace bv::remote {

/// One version of a saga whose function a handler runs.
struct remote_saga {
  sagas::definition definition;
  bool replays_history = false;
  /// The reactions that start runs, which need no handler. Call it once the context's catalog is filled.
  std::function<std::vector<sagas::reaction>()> starts;
};

/// The saga that an element of a manifest's `sagas` declares. Mistakes are recorded in `declaration`, also by `starts`,
/// and the result must not be used then.
remote_saga make_remote_saga(const json_value& declaration, const handler_context& context);

}  // namespace bv::remote
