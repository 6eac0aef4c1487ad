#pragma once

#include <bitvelocity/toolkit/contract.hpp>

#include "actors/devices/adapters/telemetry/formats/payload.hpp"

/// SenML in JSON (RFC 8428).
namespace bv::telemetry {

/// Whether `root` is an array whose first record has a string `bn` or `n`, or a base field.
bool resembles_senml(const schema::json_node& root);

/// Error: `payload_invalid` if `pack` is not an array or has a version above 10.
result<void> parse_senml(const schema::json_node& pack, const payload_context& context, point_sink& sink);

}  // namespace bv::telemetry
