#pragma once

#include <string_view>

namespace bv::fuzz {

/// The bytes of one MQTT connection.
void mqtt_stream(std::string_view input);

}  // namespace bv::fuzz
