#pragma once

#include <bitvelocity/toolkit/contract.hpp>
#include <span>
#include <string>
#include <string_view>

#include "actors/devices/adapters/telemetry/formats/point_writer.hpp"

namespace bv::telemetry {

struct flatten_rules {
  /// Skips strings other than switch states. A vendor's message mixes its measurements with names and addresses, and a
  /// serial number may consist of digits.
  bool skips_text = false;
  /// Members with these keys are skipped at any depth.
  std::span<const std::string_view> skipped_keys = {};
};

/// Writes a point for each scalar in `value`. Its series is `path` followed by the keys and array indexes that lead to
/// it, joined by dots. Null is skipped. `path` is a scratch buffer that has its old content on return.
void flatten(const schema::json_node& value, std::string& path, const flatten_rules& rules, point_writer& writer);

}  // namespace bv::telemetry
