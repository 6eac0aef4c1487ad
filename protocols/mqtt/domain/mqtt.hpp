#pragma once

#include "sagas/engine/domain.hpp"

namespace bv::mqtt {

/// The aggregate behind the MQTT broker. Every program hosts it.
bv::domain domain();

}  // namespace bv::mqtt
