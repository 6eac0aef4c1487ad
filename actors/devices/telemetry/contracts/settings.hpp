#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/config.hpp>
#include <chrono>
#include <cstdint>
#include <optional>

namespace bv::telemetry {

/// The table `[telemetry]`.
struct store_settings {
  duration keep_points = std::chrono::days{35};
  duration keep_minutes = std::chrono::days{90};
  duration keep_hours = std::chrono::days{1825};
  duration keep_batches = std::chrono::hours{1};
  duration way_back = std::chrono::minutes{10};
  std::uint32_t series_per_device_max = 10'000;
  friend bool operator==(const store_settings&, const store_settings&) = default;
};

/// How far a point's time may be ahead of the node's clock.
inline constexpr duration clock_lead_max = std::chrono::hours{1};

config::table settings_table();

/// The name of the row among the node's settings.
inline constexpr std::string_view settings_row = "bv_telemetry";
runtime::settings rows_of(const store_settings& chosen);
/// The defaults if there is no row.
store_settings settings_from(const std::optional<bytes>& row);

}  // namespace bv::telemetry
