#pragma once

#include <string_view>

namespace bv::fuzz {

/// A payload in any format, and also an MQTT topic followed by a line feed and a payload.
void telemetry_payload(std::string_view input);

}  // namespace bv::fuzz
