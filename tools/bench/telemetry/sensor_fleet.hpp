#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "protocols/http_client/client.hpp"
#include "runtime/random.hpp"

namespace bv::bench {

/// Synthetic devices with five series each: a temperature and a humidity with one decimal that drift, a noisy pressure
/// with two decimals, a meter that counts up, and a switch.
class sensor_fleet {
 public:
  static constexpr std::size_t series_per_device = 5;

  /// The devices are called `prefix` and a number. With `partition`, the numbers of devices in other partitions are skipped.
  sensor_fleet(const std::string& prefix, std::size_t device_count, std::uint64_t seed,
               std::optional<unsigned> partition = {});

  [[nodiscard]] const std::vector<std::string>& devices() const { return devices_; }

  /// Appends one line of line protocol per device.
  void read(std::int64_t at_ms, std::string& lines);
  /// Writes the readings of [from, until) to a node, in requests of about 1.5 MB.
  result<void> backfill(const http_client::address& node, std::int64_t from_ms, std::int64_t until_ms,
                        std::int64_t interval_ms);

 private:
  std::vector<std::string> devices_;
  runtime::random_source random_;
  std::vector<std::array<std::int64_t, series_per_device>> levels_;
};

/// The text of a request that InfluxDB, VictoriaMetrics and a node all accept.
std::string influx_request(std::string_view lines);

/// The path of a device's temperature chart from that time on.
std::string chart_path(const std::string& device, std::int64_t from_ms, std::int64_t until_ms, std::string_view step);
/// Fails unless the hour roll-ups of the device's temperature count `expected` points.
result<void> check_point_count(const http_client::address& node, const std::string& device, std::uint64_t expected);

std::int64_t wall_ms();

}  // namespace bv::bench
