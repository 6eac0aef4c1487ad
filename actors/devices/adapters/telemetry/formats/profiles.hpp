#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// A profile says which MQTT topics carry telemetry, and how to read their payloads. In the config it is one string:
///
///     KIND[:PATTERN] [FIELD=SERIES]...        "tasmota", "json:site/+/{device} temp=temperature rssi="
namespace bv::telemetry {

enum class profile_kind { json, senml, line_protocol, value, tasmota, zigbee2mqtt, shelly_gen1, shelly_gen2 };

struct profile {
  profile_kind kind = profile_kind::json;
  /// The pattern's levels: literals, `+`, one `{device}`, and optionally `#` at the end.
  std::vector<std::string> levels;
  /// New names of series. An empty name drops the series.
  std::map<std::string, std::string, std::less<>> renames;

  friend bool operator==(const profile&, const profile&) = default;
};

struct topic_match {
  const profile* matched = nullptr;
  /// The name in the topic, with the characters replaced that an ID cannot contain, and shortened if necessary.
  std::string device;
  /// The levels that `#` matched.
  std::string subtopic;
};

/// Error: `config_value`, which quotes the entry.
result<std::vector<profile>> parse_profiles(const std::vector<std::string>& entries);

/// Finds the first profile for which `topic` carries telemetry. Topics of commands and discovery do not match.
/// The result points into `profiles`.
std::optional<topic_match> match_topic(const std::vector<profile>& profiles, std::string_view topic);

}  // namespace bv::telemetry
