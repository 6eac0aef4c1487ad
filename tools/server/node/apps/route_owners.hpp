#pragma once

#include "sagas/engine/domain.hpp"

namespace bv::tools {

/// Adds to an error `route_taken` how to free the route, if an application has it. Other errors stay as they are.
error with_route_advice(error problem, const std::vector<domain>& hosted);

}  // namespace bv::tools
