#pragma once

#include <functional>

#include "runtime/facts.hpp"
#include "runtime/gateway.hpp"
#include "runtime/note.hpp"
#include "runtime/startup_task.hpp"
#include "sagas/engine/resilience/downstream.hpp"

namespace bv::sagas {

/// Decides whether a saga's call may go to an external service now. A call that it rejects does not count against the
/// service's circuit breaker. Threads: any.
class service_gate {
 public:
  virtual ~service_gate() = default;
  /// Calls `target`, or responds with an error. Must not block.
  virtual void call(const std::shared_ptr<downstream>& target, service_request request, service_handler answer) = 0;
  /// Called when the node runs its startup tasks. `host.attempted` is null.
  virtual void start(runtime::startup_host host) = 0;
  /// Whether it is known to hold the calls of the default tenant. For status and metrics.
  [[nodiscard]] virtual bool holds_calls() const = 0;
};

/// What a gate may use while its node runs.
struct gate_host {
  runtime::gateway& entities;
  const runtime::facts& known;
  runtime::note_handler notes;
};

}  // namespace bv::sagas
