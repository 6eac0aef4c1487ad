#pragma once

#include <functional>

#include "runtime/gateway.hpp"

namespace bv::edge {

/// Calls `done` with true when a saga, which need not have begun, has completed or is undone. With false if it has not by
/// the request's deadline, needs an operator, or can't be looked at. Nothing polls: each look waits at the saga's shard for the next
/// version. `entities` must outlive the answer.
void when_saga_ends(runtime::gateway& entities, runtime::view_request saga, std::function<void(bool)> done);

}  // namespace bv::edge
