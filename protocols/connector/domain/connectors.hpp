#pragma once

#include "sagas/engine/domain.hpp"

namespace bv::connectors {

/// Every program hosts it, so that any node's config file can declare connectors.
bv::domain domain();

}  // namespace bv::connectors
