#pragma once

#include <memory>

#include "protocols/edge/environment.hpp"
#include "protocols/edge/service.hpp"

namespace bv::rest {

/// Every route of every contract, the routes that all aggregates have, events, OpenAPI and its pages, on HTTP's port.
class service final : public edge::service {
 public:
  /// `around.http` must not be null.
  explicit service(const edge::environment& around);
  ~service() override;

  /// Errors: `route_taken`, `bad_route` (a contract's route can't be served).
  result<void> serve(edge::door& in) override;

 private:
  struct parts;
  const edge::environment around_;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::rest
