#pragma once

#include "sagas/engine/domain.hpp"

namespace bv::tools {

/// Adds to a startup error how to free a route that an application has, or that a missing type, scope or action may
/// belong to an application that is off.
error with_app_advice(error problem, const std::vector<domain>& hosted);

}  // namespace bv::tools
