#pragma once

#include <bitvelocity/toolkit/contract.hpp>
#include <string_view>

#include "actors/devices/adapters/telemetry/formats/payload.hpp"

/// Plain JSON. A record is an object: `{"device": "a", "time": 1772352000, "air": {"temperature": 19.5}}`.
namespace bv::telemetry {

/// Parses one record or an array of records. Error: `payload_invalid` if `root` is neither.
result<void> parse_json_records(const schema::json_node& root, const payload_context& context, point_sink& sink);

/// Whether the text has several lines, and the first is a complete JSON object.
bool is_json_lines(std::string_view text);

/// Parses one record per line. A malformed line is rejected on its own.
void parse_json_lines(std::string_view text, const payload_context& context, point_sink& sink);

}  // namespace bv::telemetry
