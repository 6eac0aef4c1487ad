#pragma once

#include <string_view>

#include "actors/devices/adapters/telemetry/formats/payload.hpp"

namespace bv::telemetry {

/// Parses InfluxDB's line protocol. A malformed line is rejected as a whole, and an invalid value on its own.
void parse_line_protocol(std::string_view text, const payload_context& context, point_sink& sink);

}  // namespace bv::telemetry
