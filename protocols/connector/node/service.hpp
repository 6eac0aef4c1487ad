#pragma once

#include <memory>

#include "protocols/edge/environment.hpp"
#include "protocols/edge/service.hpp"

namespace bv::connector {

/// Runs the connectors that later protocols declare (registry.hpp), and reports their health and metrics.
std::unique_ptr<edge::service> make_service(edge::environment env);

}  // namespace bv::connector
