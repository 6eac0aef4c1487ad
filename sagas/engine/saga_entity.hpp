#pragma once

#include "base/schema/sagas/saga.hpp"
#include "runtime/entities/aggregate.hpp"
#include "sagas/engine/definition.hpp"

namespace bv::sagas {

/// The state of a saga as the runtime holds it.
struct saga_entity final : runtime::entity_state {
  /// Mutable so that the supervisor can set the history aside while it copies the other members.
  mutable run::state value;
  bool loaded = false;  ///< from the store: an earlier supervisor may have made calls
  /// Of a step list, as its start has decoded it. The supervisor takes it; null after that, and after a recovery.
  mutable saga_input input;
};

}  // namespace bv::sagas
