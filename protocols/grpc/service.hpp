#pragma once

#include <memory>

#include "protocols/edge/environment.hpp"
#include "protocols/edge/service.hpp"

namespace bv::grpc {

/// The table `[grpc]`. Its limits are `[http]`'s.
struct settings {
  bool enabled = true;
};

/// gRPC and gRPC-Web on HTTP's port, which `around` must have: the contracts, health, reflection, and a manual.
std::unique_ptr<edge::service> make_service(const edge::environment& around);

}  // namespace bv::grpc
