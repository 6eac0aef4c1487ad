#pragma once

#include <string_view>

#include "actors/devices/adapters/telemetry/formats/payload.hpp"
#include "actors/devices/adapters/telemetry/formats/profiles.hpp"

namespace bv::telemetry {

/// Writes the points of an MQTT message to `sink`. A message has no response, so an unreadable payload is rejected
/// there too. An empty payload, which deletes a retained message, has no points.
void parse_message(const topic_match& match, std::string_view payload, timestamp arrival, point_sink& sink);

/// Whether the message is a vendor's report that the device is offline. A gateway sends one without a will.
bool reports_offline(const topic_match& match, std::string_view payload);

}  // namespace bv::telemetry
