#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/domains/telemetry/contracts/write_queue.hpp"
#include "protocols/telemetry/formats/point_sink.hpp"

namespace bv::telemetry {

/// Gives times to points that have none. Two messages of a device never get the same millisecond from one clock, because
/// the second would count as a repetition. Threads: any.
class arrival_clock {
 public:
  /// Empty if the device sends so many messages that its times would run more than a second ahead.
  std::optional<std::int64_t> next_ms(std::string_view device, std::int64_t now_ms);

 private:
  /// Devices that share a slot only delay each other by a millisecond.
  std::array<std::atomic<std::int64_t>, 16'384> last_ms_{};
};

/// Collects the points of one payload that the caller may write and the store can keep, and rejects the others. Series
/// names are valid, and values finite, as the parsers ensure.
class checking_sink final : public point_sink {
 public:
  using device_check = std::function<result<void>(std::string_view device)>;

  checking_sink(timestamp now, duration keep_points, arrival_clock& clock, device_check may_write);

  /// The time that parsers give to points without one. No whole millisecond equals it.
  [[nodiscard]] timestamp arrival() const { return {from_ms(now_ms_).ns + 1}; }

  void point(std::string_view device, std::string_view series, timestamp at, double value) override;
  void reject(std::string_view device, std::string_view series, std::string_view code,
              std::string_view message) override;

  point_set take() { return std::move(points_); }

 private:
  void select(std::string_view device);
  /// The selected device's untimed points share a millisecond until a series occurs again.
  std::optional<std::int64_t> arrival_ms_of(std::string_view series);

  const std::int64_t now_ms_, oldest_ms_;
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
