#pragma once

#include <optional>

#include "sim/observe/observation.hpp"
#include "sim/plan/primary_service.hpp"
#include "sim/world/service_endpoint.hpp"

namespace bv::sim {

/// The simulated primary service.
class processor_endpoint final : public service_endpoint {
 public:
  processor_endpoint(event_heap& time, trace& log, network& net, const plan& what);

  /// It behaves so until it is healed.
  void misbehave(const processor_fault& how) { fault_ = how; }
  void heal() { fault_.reset(); }
  [[nodiscard]] processor_books books() const;

 private:
  void serve(const std::string& node, const sagas::service_request& request, sagas::service_handler reply) override;
  void decide(const sagas::service_request& request, const sagas::service_handler& answer);

  node_clock clock_;
  std::unique_ptr<primary_double> inside_;  ///< null: the program has none, so no request arrives
  std::optional<processor_fault> fault_;
};

}  // namespace bv::sim
