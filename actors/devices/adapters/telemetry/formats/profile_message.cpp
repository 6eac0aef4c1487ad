// The payloads of Tasmota, Zigbee2MQTT and Shelly. docs/reference/telemetry-formats.md has an example of each.

#include "actors/devices/adapters/telemetry/formats/profile_message.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "actors/devices/adapters/telemetry/formats/json_fields.hpp"
#include "actors/devices/adapters/telemetry/formats/values.hpp"

namespace bv::telemetry {
namespace {

using schema::json_node;
using namespace std::string_view_literals;

// Firmware diagnostics and repeated values, which would use up a device's limit of series.
constexpr std::array tasmota_skipped_keys{"Time"sv,    "Epoch"sv,     "Heap"sv, "Sleep"sv,
                                          "LoadAvg"sv, "MqttCount"sv, "Berry"sv};
constexpr std::array zigbee_skipped_keys{"last_seen"sv, "elapsed"sv, "update"sv, "update_available"sv, "device"sv};
constexpr std::array shelly_skipped_keys{"ts"sv,  "id"sv,  "tF"sv,    "by_minute"sv, "minute_ts"sv,
                                         "sys"sv, "ble"sv, "cloud"sv, "mqtt"sv,      "ws"sv};

/// 2020-01-01. Until a device has reached a time server, its clock counts from 1970.
constexpr timestamp synchronized_time_min{1'577'836'800'000'000'000};

class renaming_sink final : public point_sink {
 public:
  renaming_sink(const profile& source, point_sink& sink) : profile_(source), sink_(sink) {}

  void point(std::string_view device, std::string_view series, const reading& point) override {
    if (rename(series)) sink_.point(device, series, point);
  }
  bool keeps_text() const override { return sink_.keeps_text(); }
  void reject(std::string_view device, std::string_view series, std::string_view code,
              std::string_view message) override {
    if (rename(series)) sink_.reject(device, series, code, message);
  }

 private:
  /// Returns false if the series is dropped.
  bool rename(std::string_view& series) const {
    const auto found = profile_.renames.find(series);
    if (found == profile_.renames.end()) return true;
    series = found->second;
    return !series.empty();
  }

  const profile& profile_;
  point_sink& sink_;
};

/// Keeps the arrival time unless the member has a zone and the device's clock is set.
void use_device_time(const json_node& object, std::string_view key, point_writer& writer) {
  const auto* const member = schema::find_member(object, key);
  if (!member) return;
  if (const auto time = time_of(*member, std::nullopt); time && *time >= synchronized_time_min) writer.set_time(time);
}

result<schema::json_tape> parse_object(std::string_view text) {
  auto tape = schema::json_tape::parse(text);
  if (tape && tape->root().of != json_node::type::object)
    return failure(error_kind::invalid, "payload_invalid",
                   "expected a JSON object, not " + std::string(schema::describe(tape->root().of)));
  return tape;
}

result<void> write_object(std::string_view text, std::string path, std::span<const std::string_view> skipped_keys,
                          point_writer& writer) {
  BV_ASSIGN(const auto tape, parse_object(text));
  flatten(tape.root(), path, {.skips_text = true, .skipped_keys = skipped_keys}, writer);
  return {};
}

std::string series_of_subtopic(std::string subtopic) {
  std::ranges::replace(subtopic, '/', '.');
  return subtopic.empty() ? "value" : subtopic;
}

/// Replaces the bare `nan` and `inf` of a failed sensor, which are not JSON, with null.
std::string with_nulls(std::string_view text) {
  constexpr std::array words{"nan"sv, "-nan"sv, "inf"sv, "-inf"sv};
  std::string json;
  for (bool quoted = false; !text.empty();) {
    const auto* const word =
        quoted ? words.end() : std::ranges::find_if(words, [&](auto known) { return text.starts_with(known); });
    if (word != words.end()) {
      json += "null";
      text.remove_prefix(word->size());
      continue;
    }
    const auto next = text.substr(0, quoted && text.front() == '\\' ? 2 : 1);
    quoted = quoted != (next == "\"");
    json += next;
    text.remove_prefix(next.size());
  }
  return json;
}

result<void> write_tasmota(const std::string& subtopic, std::string_view text, point_writer& writer) {
  if (subtopic != "SENSOR" && subtopic != "STATE") {
    writer.write(subtopic == "LWT" ? "online" : subtopic, parse_text_value(text));
    return {};
  }
  const auto json = with_nulls(text);
  BV_ASSIGN(const auto tape, parse_object(json));
  use_device_time(tape.root(), "Time", writer);
  std::string path;
  flatten(tape.root(), path, {.skips_text = true, .skipped_keys = tasmota_skipped_keys}, writer);
  return {};
}

/// Availability is {"state":"online"}, or a bare word in version 1.
result<double> parse_availability(std::string_view text) {
  const auto tape = schema::json_tape::parse(text);
  const auto* const state = tape ? schema::find_member(tape->root(), "state") : nullptr;
  return parse_text_value(state ? state->text : text);
}

result<void> write_zigbee(const std::string& subtopic, std::string_view text, point_writer& writer) {
  if (subtopic.empty()) return write_object(text, {}, zigbee_skipped_keys, writer);
  writer.write("online", parse_availability(text));
  return {};
}

result<void> write_shelly_gen1(const std::string& subtopic, std::string_view text, point_writer& writer) {
  if (text.starts_with('{')) return write_object(text, series_of_subtopic(subtopic), {}, writer);
  // Other words, such as a roller's `stop`, are regular messages without a value.
  if (const auto value = parse_text_value(text)) writer.write(series_of_subtopic(subtopic), *value);
  return {};
}

result<void> write_shelly_gen2(const std::string& subtopic, std::string_view text, point_writer& writer) {
  if (subtopic == "online") {
    writer.write(subtopic, parse_text_value(text));
    return {};
  }
  if (subtopic != "events/rpc") {
    const auto component = subtopic.substr(subtopic.find('/') + 1);
    if (std::ranges::find(shelly_skipped_keys, component) != shelly_skipped_keys.end()) return {};
    return write_object(text, component, shelly_skipped_keys, writer);
  }
  BV_ASSIGN(const auto tape, parse_object(text));
  const auto *const method = schema::find_member(tape.root(), "method"), *const params =
                                                                             schema::find_member(tape.root(), "params");
  if (!method || !params || (method->text != "NotifyStatus" && method->text != "NotifyFullStatus")) return {};
  use_device_time(*params, "ts", writer);
  std::string path;
  flatten(*params, path, {.skips_text = true, .skipped_keys = shelly_skipped_keys}, writer);
  return {};
}

result<void> write_message(const topic_match& match, std::string_view payload, timestamp arrival, point_sink& sink,
                           point_writer& writer) {
  BV_ASSIGN(const auto whole, payload_text(payload));
  const auto text = trim(whole);
  if (text.empty()) return {};
  const payload_context context{match.device, arrival};
  switch (match.matched->kind) {
    case profile_kind::json: return parse_payload(payload_format::json, whole, context, sink);
    case profile_kind::senml: return parse_payload(payload_format::senml, whole, context, sink);
    case profile_kind::line_protocol: return parse_payload(payload_format::line_protocol, whole, context, sink);
    case profile_kind::tasmota: return write_tasmota(match.subtopic, text, writer);
    case profile_kind::zigbee2mqtt: return write_zigbee(match.subtopic, text, writer);
    case profile_kind::shelly_gen1: return write_shelly_gen1(match.subtopic, text, writer);
    case profile_kind::shelly_gen2: return write_shelly_gen2(match.subtopic, text, writer);
    case profile_kind::value: break;
  }
  const auto series = series_of_subtopic(match.subtopic);
  const auto number = parse_number(text);
  number ? writer.write(series, *number) : writer.write_text(series, text);
  return {};
}

}  // namespace

bool reports_offline(const topic_match& match, std::string_view payload) {
  const auto kind = match.matched->kind;
  const bool is_shelly = kind == profile_kind::shelly_gen1 || kind == profile_kind::shelly_gen2;
  const bool is_availability = (kind == profile_kind::tasmota && match.subtopic == "LWT") ||
                               (kind == profile_kind::zigbee2mqtt && match.subtopic == "availability") ||
                               (is_shelly && match.subtopic == "online");
  return is_availability && parse_availability(payload) == 0.0;
}

void parse_message(const topic_match& match, std::string_view payload, timestamp arrival, point_sink& sink) {
  renaming_sink renamed(*match.matched, sink);
  point_writer writer(renamed, {}, 0);
  writer.set_device(match.device);
  writer.set_arrival(arrival);
  if (auto written = write_message(match, payload, arrival, renamed, writer); !written) {
    auto& reason = written.error();
    if (!reason.context.empty()) reason.message += " at " + reason.context;
    writer.reject({}, reason);
  }
}

}  // namespace bv::telemetry
