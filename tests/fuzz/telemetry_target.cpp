#include "tests/fuzz/telemetry_target.hpp"

#include <cmath>

#include "actors/devices/adapters/telemetry/formats/limits.hpp"
#include "actors/devices/adapters/telemetry/formats/profile_message.hpp"
#include "actors/devices/adapters/telemetry/formats/values.hpp"
#include "base/assert.hpp"
#include "base/entity_key.hpp"
#include "base/schema/validation.hpp"

namespace bv::fuzz {
namespace {

struct checking_sink final : telemetry::point_sink {
  std::size_t calls = 0;
  bool text = false;

  bool keeps_text() const override { return text; }
  void point(std::string_view device, std::string_view series, const telemetry::reading& point) override {
    BV_ASSERT(!device.empty() && !series.empty() && std::isfinite(point.value), "a point is complete");
    BV_ASSERT(schema::is_utf8(point.exact), "an exact value is text");
    check_names(device, series);
  }
  void reject(std::string_view device, std::string_view series, std::string_view code,
              std::string_view message) override {
    BV_ASSERT(!code.empty() && !message.empty() && message.size() < 300 && schema::is_utf8(message),
              "a reason is short text");
    check_names(device, series);
  }
  void check_names(std::string_view device, std::string_view series) {
    ++calls;
    BV_ASSERT(device.empty() || entity_key::make("default", "device", device).has_value(), "a device is an entity ID");
    BV_ASSERT(series.size() <= telemetry::series_name_size_bytes_max && schema::is_utf8(series),
              "a series name is short text");
  }
};

}  // namespace

void telemetry_payload(std::string_view input) {
  constexpr timestamp arrival{1'772'352'000'000'000'000};
  for (const std::string_view device : {"", "a"}) {
    checking_sink sink;
    sink.text = device.empty();
    const auto parsed = telemetry::parse_payload({}, input, {device, arrival, {}, {}, {}, sink.text ? "b" : ""}, sink);
    BV_ASSERT(parsed.has_value() || sink.calls == 0, "a rejected payload has written nothing");
  }
  static const auto profiles =
      *telemetry::parse_profiles({"tasmota a=b c=", "zigbee2mqtt", "shelly", "value:v/{device}/#"});
  checking_sink sink;
  if (const auto match = telemetry::match_topic(profiles, telemetry::take_line(input)))
    telemetry::parse_message(*match, input, arrival, sink);
}

}  // namespace bv::fuzz
