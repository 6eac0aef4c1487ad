#pragma once

#include <array>
#include <charconv>
#include <string>

#include "actors/devices/adapters/telemetry/formats/payload.hpp"

namespace bv::telemetry::testing {

/// 2026-03-01T08:00:00Z, which is 1772352000 s.
inline constexpr timestamp arrival{1'772'352'000'000'000'000};

inline std::string shortest(double value) {
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.begin(), digits.end(), value).ptr};
}

/// Records `DEVICE SERIES=VALUE; ` for a point, with `<EXACT>` if it has one and `@SECONDS` relative to `arrival` if they differ, and
/// `DEVICE SERIES!CODE; ` for a rejection.
struct recording_sink final : point_sink {
  std::string points, messages;
  bool text = false;

  bool keeps_text() const override { return text; }
  void point(std::string_view device, std::string_view series, const reading& point) override {
    const auto& [time, has_time, value, exact] = point;
    points.append(device).append(" ").append(series).append("=").append(shortest(value));
    if (!exact.empty()) points.append("<").append(exact).append(">");
    const auto offset_us = (time.ns / 1000) - (arrival.ns / 1000);
    if (time != arrival) points += "@" + shortest(static_cast<double>(offset_us) / 1e6);
    points += "; ";
  }
  void reject(std::string_view device, std::string_view series, std::string_view code,
              std::string_view message) override {
    points.append(device).append(" ").append(series).append("!").append(code).append("; ");
    messages.append(message).append("\n");
  }
};

/// If the whole payload is rejected, `points` is the error's code.
inline recording_sink record(std::string_view payload, std::string_view device = "d",
                             std::optional<payload_format> format = {}, std::optional<duration> precision = {}) {
  recording_sink sink;
  if (const auto parsed = parse_payload(format, payload, {device, arrival, precision}, sink); !parsed) {
    sink.points += parsed.error().code;
    sink.messages += parsed.error().message;
  }
  return sink;
}

/// With a sink that keeps text.
inline std::string text_points_of(std::string_view payload, const payload_context& context = {"d", arrival}) {
  recording_sink sink;
  sink.text = true;
  const auto parsed = parse_payload({}, payload, context, sink);
  return parsed ? sink.points : parsed.error().code;
}

inline std::string points_of(std::string_view payload, std::string_view device = "d") {
  return record(payload, device).points;
}

}  // namespace bv::telemetry::testing
