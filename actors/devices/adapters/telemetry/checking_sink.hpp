#pragma once

#include <bitvelocity/toolkit/encoding.hpp>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "actors/devices/adapters/telemetry/formats/point_sink.hpp"
#include "actors/devices/telemetry/contracts/write_queue.hpp"

namespace bv::telemetry {

/// Gives times to points that have none. Two messages of a device never get the same millisecond from one clock, because
/// the second would count as a repetition. Threads: any.
class arrival_clock {
 public:
  /// The number of devices whose last time is remembered, at about 60 bytes each.
  static constexpr std::size_t devices_max = 65'536;

  /// Empty if the device sends so many messages that its times would run more than a second ahead.
  std::optional<std::int64_t> next_ms(std::string_view tenant, std::string_view device, std::int64_t now_ms);

 private:
  void forget_older_half();

  std::mutex mutex_;
  std::unordered_map<hash128_value, std::int64_t> last_ms_;  ///< by tenant and device
  /// No device that is missing from `last_ms_` was given a later time.
  std::int64_t forgotten_ms_ = 0;
};

struct point_rules {
  duration keep_points;
  bool keeps_text = false;
  bool replaces = false;       ///< a point with a time of its own replaces an earlier one
  bool is_offline = false;     ///< the payload reports that the device is gone
  bool keeps_arrival = false;  ///< a point without a time has the parser's, instead of one from the arrival clock
};

/// Collects the points of one payload that the caller may write and the store can keep, and rejects the others. Series
/// names are valid, and values finite, as the parsers ensure.
class checking_sink final : public point_sink {
 public:
  using device_check = std::function<result<void>(std::string_view device)>;

  /// `tenant` and `clock` must outlive the sink.
  checking_sink(std::string_view tenant, timestamp now, point_rules rules, arrival_clock& clock,
                device_check may_write);

  /// The time that parsers give to points without one.
  [[nodiscard]] timestamp arrival() const { return from_ms(now_ms_); }

  void point(std::string_view device, std::string_view series, const reading& point) override;
  bool keeps_text() const override { return rules_.keeps_text; }
  void reject(std::string_view device, std::string_view series, std::string_view code,
              std::string_view message) override;

  point_set take() { return std::move(points_); }

 private:
  void select(std::string_view device);
  /// The selected device's untimed points share a millisecond until a series occurs again.
  std::optional<std::int64_t> arrival_ms_of(std::string_view series);

  const std::string_view tenant_;
  const std::int64_t now_ms_, oldest_ms_;
  const point_rules rules_;
  arrival_clock& clock_;
  const device_check may_write_;
  point_set points_;
  // Of the last point's device.
  std::optional<std::string> device_;
  result<void> allowed_;
  unsigned partition_ = 0;
  std::optional<std::int64_t> arrival_ms_;
  std::vector<std::uint64_t> arrived_series_;  ///< sorted hashes of the names that have a point at `arrival_ms_`
};

}  // namespace bv::telemetry
