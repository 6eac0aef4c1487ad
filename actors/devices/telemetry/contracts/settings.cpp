#include "actors/devices/telemetry/contracts/settings.hpp"

#include <array>
#include <bitvelocity/toolkit/encoding.hpp>

namespace bv::telemetry {
namespace {

constexpr std::array durations{&store_settings::keep_points, &store_settings::keep_minutes, &store_settings::keep_hours,
                               &store_settings::keep_batches, &store_settings::way_back};

config::problems check_order_of_expiry(const store_settings& chosen) {
  const auto too_short = [](const char* key, const char* message) {
    return config::problems{{error_kind::invalid, "config_value", message, key}};
  };
  if (chosen.keep_points < chosen.keep_batches) return too_short("keep_points", "must be at least keep_batches");
  if (chosen.keep_minutes < chosen.keep_points) return too_short("keep_minutes", "must be at least keep_points");
  if (chosen.keep_hours < chosen.keep_minutes) return too_short("keep_hours", "must be at least keep_minutes");
  return {};
}

}  // namespace

config::table settings_table() {
  const auto age = [] { return config::text("a duration, such as \"30d\"", config::parse_age); };
  return config::table_of<store_settings>("telemetry")
      .key("keep_points", age(), &store_settings::keep_points)
      .key("keep_minutes", age(), &store_settings::keep_minutes)
      .key("keep_hours", age(), &store_settings::keep_hours)
      .key("keep_batches", age(), &store_settings::keep_batches)
      .key("way_back", age(), &store_settings::way_back)
      .key("series_per_device_max", config::integer(1, 65'536), &store_settings::series_per_device_max)
      .check(check_order_of_expiry);
}

runtime::settings rows_of(const store_settings& chosen) {
  bytes row;
  for (const auto member : durations) storage::put_fixed(row, (chosen.*member).count());
  storage::put_fixed(row, chosen.series_per_device_max);
  return {{std::string(settings_row), std::move(row)}};
}

store_settings settings_from(const std::optional<bytes>& row) {
  store_settings chosen;
  if (!row) return chosen;
  storage::decoder in(*row);
  for (const auto member : durations) chosen.*member = duration{in.fixed<duration::rep>()};
  chosen.series_per_device_max = in.fixed<std::uint32_t>();
  return chosen;
}

}  // namespace bv::telemetry
