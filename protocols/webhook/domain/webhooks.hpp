#pragma once

#include "sagas/engine/domain.hpp"

namespace bv::webhooks {

/// Every program hosts it: whatever its events are, partners can be sent them.
bv::domain domain();

}  // namespace bv::webhooks
