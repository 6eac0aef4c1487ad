#include "actors/devices/adapters/telemetry/formats/profiles.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/config.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/devices/adapters/telemetry/formats/limits.hpp"
#include "actors/devices/adapters/telemetry/formats/point_writer.hpp"

namespace bv::telemetry {
namespace {

constexpr std::string_view device_level = "{device}";

struct known_kind {
  std::string_view name;
  profile_kind kind;
  /// The topics of a device with factory settings. Without any, the config must give a pattern.
  std::string_view default_patterns;
};

// Gen2 comes before Gen1, because users often move their Gen2 devices below `shellies/`.
constexpr std::array<known_kind, 8> known_kinds{{
    {"json", profile_kind::json, ""},
    {"senml", profile_kind::senml, ""},
    {"influx", profile_kind::line_protocol, ""},
    {"value", profile_kind::value, ""},
    {"tasmota", profile_kind::tasmota, "tele/{device}/# stat/{device}/#"},
    {"zigbee2mqtt", profile_kind::zigbee2mqtt, "zigbee2mqtt/{device}/#"},
    {"shelly-gen2", profile_kind::shelly_gen2, "shellies/{device}/# {device}/#"},
    {"shelly-gen1", profile_kind::shelly_gen1, "shellies/{device}/#"},
}};

/// Removes and returns the first level of a topic, and its slash.
std::string_view take_level(std::string_view& topic) {
  const auto level = topic.substr(0, topic.find('/'));
  topic.remove_prefix(std::min(topic.size(), level.size() + 1));
  return level;
}

result<std::vector<std::string>> parse_pattern(std::string_view pattern, const known_kind& kind) {
  std::vector<std::string> levels;
  for (auto rest = pattern; !rest.empty();) levels.emplace_back(take_level(rest));
  if (std::ranges::count(levels, device_level) != 1)
    return config::refused("the pattern needs exactly one level {device}, as in " + std::string(kind.name) +
                           ":site/{device}/#");
  for (const auto& level : levels) {
    const bool placeholder = level == device_level || level == "+" || (level == "#" && &level == &levels.back());
    if (!placeholder && level.find_first_of("{}+#") != std::string::npos)
      return config::refused("the level " + config::quoted(level) + " must be a name, +, {device}, or # at the end");
  }
  if (!kind.default_patterns.empty() && levels.back() != "#")
    return config::refused("the pattern must end in /#, which stands for the device's own topics");
  return levels;
}

result<void> parse_profile(std::string_view entry, std::vector<profile>& profiles) {
  const auto words = split(entry, ' ');
  const auto first = words.empty() ? std::string_view() : std::string_view(words.front());
  const auto name = first.substr(0, first.find(':'));
  profile parsed;
  for (std::size_t i = 1; i < words.size(); ++i) {
    const auto equals = words[i].rfind('=');
    if (equals == 0 || equals == std::string::npos || words[i].size() - equals - 1 > series_name_size_bytes_max)
      return config::refused(config::quoted(words[i]) + " must be FIELD=SERIES, or FIELD= to drop the field");
    parsed.renames[words[i].substr(0, equals)] = words[i].substr(equals + 1);
  }
  const auto size_before = profiles.size();
  for (const auto& kind : known_kinds) {
    if (kind.name != name && !(name == "shelly" && kind.name.starts_with(name))) continue;
    auto patterns = split(name == first ? kind.default_patterns : first.substr(name.size() + 1), ' ');
    if (patterns.empty()) patterns.emplace_back();
    parsed.kind = kind.kind;
    for (const auto& pattern : patterns) {
      BV_ASSIGN(parsed.levels, parse_pattern(pattern, kind));
      profiles.push_back(parsed);
    }
  }
  if (profiles.size() > size_before) return {};
  return config::refused(
      "the kind must be tasmota, zigbee2mqtt, shelly, shelly-gen1, shelly-gen2, json, senml, influx or value");
}

/// `kitchen/floor lamp` becomes `kitchen.floor_lamp`, and other bytes that an ID cannot contain become `~XX`.
std::string device_id_of(std::string_view name) {
  constexpr std::string_view hex_digits = "0123456789abcdef";
  std::string id;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    if (is_device_id_character(c))
      id += c;
    else if (c == '/')
      id += '.';
    else if (c == ' ')
      id += '_';
    else
      id.append({'~', hex_digits[byte / 16], hex_digits[byte % 16]});
  }
  return id;
}

/// An ID that is too long keeps its beginning, followed by `~~` and a hash of the whole.
std::string shortened(std::string id) {
  if (id.size() <= device_id_size_bytes_max) return id;
  const auto suffix = "~~" + to_hex(hash128(id));
  id.resize(device_id_size_bytes_max - suffix.size());
  return id + suffix;
}

bool has_level(std::string_view topic, std::string_view wanted) {
  while (!topic.empty())
    if (take_level(topic) == wanted) return true;
  return false;
}

bool carries_telemetry(profile_kind kind, std::string_view device, std::string_view subtopic) {
  switch (kind) {
    case profile_kind::tasmota:
      return subtopic == "SENSOR" || subtopic == "STATE" || subtopic == "LWT" ||
             (subtopic.starts_with("POWER") && subtopic.find_first_not_of("0123456789", 5) == std::string_view::npos);
    case profile_kind::zigbee2mqtt:
      return device != "bridge" && !has_level(subtopic, "set") && !has_level(subtopic, "get");
    case profile_kind::shelly_gen1:
      return !subtopic.empty() && subtopic != "announce" && subtopic != "info" && subtopic != "status" &&
             subtopic != "settings" && subtopic != "rpc" && !subtopic.starts_with("debug/") &&
             !has_level(subtopic, "command") && !has_level(subtopic, "set");
    case profile_kind::shelly_gen2:
      return subtopic == "events/rpc" || subtopic == "online" ||
             (subtopic.starts_with("status/") && std::ranges::count(subtopic, '/') == 1);
    default: return true;
  }
}

std::optional<topic_match> match_profile(const profile& candidate, std::string_view topic) {
  // As in MQTT's filters, a wildcard does not match the first level of the broker's own topics.
  if (topic.starts_with('$') && !candidate.levels.front().starts_with('$')) return std::nullopt;
  std::string_view device;
  for (const auto& level : candidate.levels) {
    if (level == "#") break;
    if (topic.empty()) return std::nullopt;
    const auto actual = take_level(topic);
    if (level == device_level)
      device = actual;
    else if (level != "+" && level != actual)
      return std::nullopt;
  }
  if (!topic.empty() && candidate.levels.back() != "#") return std::nullopt;
  if (device.empty() || !carries_telemetry(candidate.kind, device, topic)) return std::nullopt;
  topic_match match{&candidate, device_id_of(device), std::string(topic)};
  if (candidate.kind == profile_kind::zigbee2mqtt) {
    // A friendly name may contain slashes, so all levels but a last `availability` belong to it.
    const auto last_slash = topic.rfind('/');
    const bool availability = topic.substr(last_slash + 1) == "availability";
    const auto name = !availability ? topic : topic.substr(0, last_slash == std::string_view::npos ? 0 : last_slash);
    if (!name.empty()) match.device += '.' + device_id_of(name);
    match.subtopic = availability ? "availability" : "";
  }
  match.device = shortened(std::move(match.device));
  return match;
}

}  // namespace

result<std::vector<profile>> parse_profiles(const std::vector<std::string>& entries) {
  if (entries.size() > profiles_max)
    return config::refused("there may be at most " + std::to_string(profiles_max) + " profiles");
  std::vector<profile> profiles;
  for (const auto& entry : entries)
    if (const auto parsed = parse_profile(entry, profiles); !parsed)
      return config::refused(config::quoted(entry) + ": " + parsed.error().message);
  return profiles;
}

std::optional<topic_match> match_topic(const std::vector<profile>& profiles, std::string_view topic) {
  for (const auto& candidate : profiles)
    if (auto match = match_profile(candidate, topic)) return match;
  return std::nullopt;
}

}  // namespace bv::telemetry
