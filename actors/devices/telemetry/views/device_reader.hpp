#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/devices/telemetry/rules/changes.hpp"

namespace bv::telemetry {

/// [from, until)
struct time_range {
  std::int64_t from_ms = 0, until_ms = 0;
  [[nodiscard]] bool contains(std::int64_t at_ms) const { return at_ms >= from_ms && at_ms < until_ms; }
};

struct series_name {
  std::string name;
  std::uint32_t number = 0;
};

struct points_page {
  std::vector<sample> points;
  std::optional<timestamp> next;  ///< of the first point that did not fit
};

/// Which open points to read; empty: all.
using series_filter = std::function<bool(std::string_view device, std::string_view series)>;

/// Reads one device's rows. They are read one after another, so what it returns counts only if is_current() is true
/// afterwards.
class device_reader {
 public:
  /// Reads the open points of devices that are in one partition.
  /// `devices` is sorted, is not empty and has no duplicates. Returns a reader for each.
  static result<std::vector<device_reader>> open(const runtime::projection_view& view, std::string_view tenant,
                                                 std::span<const std::string> devices, const series_filter& wanted);

  [[nodiscard]] const std::string& device() const { return device_; }
  /// False if a seal has moved points since open().
  [[nodiscard]] result<bool> is_current() const;
  [[nodiscard]] const partition::horizons& horizons() const { return partition_.horizons; }

  [[nodiscard]] result<std::vector<series_name>> all_series() const;
  /// Error `series_unknown`.
  [[nodiscard]] result<series_name> find_series(std::string_view name) const;

  /// What a seal would make of the open points in the range.
  [[nodiscard]] result<series_changes> open_changes(const series_name& series, time_range range) const;
  /// The first `count_max` points in the range, or fewer if their texts are long.
  [[nodiscard]] result<points_page> points(const series_name& series, exact_range range, std::size_t count_max) const;
  [[nodiscard]] result<std::optional<sample>> latest(const series_name& series) const;

  /// Visits the rows of a tier whose windows overlap the range, until `visit` returns false.
  result<void> scan(const tier& kind, const series_name& series, time_range range, bool newest_first,
                    const std::function<result<bool>(bytes_view row)>& visit) const;

 private:
  device_reader(const runtime::projection_view& view, std::string_view tenant, std::string_view device);

  const runtime::projection_view* view_;
  std::string device_;
  row_keys keys_;
  partition_row partition_;
  std::map<std::string, std::vector<sample>, std::less<>> open_;  ///< by series, normalized
};

}  // namespace bv::telemetry
