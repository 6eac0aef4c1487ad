#include "actors/devices/adapters/telemetry/checking_sink.hpp"

#include <algorithm>
#include <cmath>

#include "actors/devices/adapters/telemetry/formats/limits.hpp"
#include "actors/devices/telemetry/contracts/settings.hpp"

namespace bv::telemetry {

static_assert(device_id_size_bytes_max == device_size_bytes_max && series_name_size_bytes_max == series_size_bytes_max,
              "the parsers and the store must have the same limits");

std::optional<std::int64_t> arrival_clock::next_ms(std::string_view tenant, std::string_view device,
                                                   std::int64_t now_ms) {
  const auto key = hash128(std::string(tenant).append("/").append(device));
  const auto clock_stepped_back = [&](std::int64_t given_ms) { return given_ms > now_ms + 2 * second_ms; };
  const std::lock_guard lock(mutex_);
  if (last_ms_.size() == devices_max) forget_older_half();
  if (clock_stepped_back(forgotten_ms_)) forgotten_ms_ = 0;
  auto& last_ms = last_ms_.try_emplace(key, forgotten_ms_).first->second;
  const auto next = clock_stepped_back(last_ms) ? now_ms : std::max(now_ms, last_ms + 1);
  if (next > now_ms + second_ms) return std::nullopt;
  return last_ms = next;
}

// The median is in the past, so it delays no other device, unless half of the devices have sent in this millisecond.
void arrival_clock::forget_older_half() {
  std::vector<std::int64_t> times;
  times.reserve(last_ms_.size());
  for (const auto& entry : last_ms_) times.push_back(entry.second);
  const auto median = times.begin() + std::ssize(times) / 2;
  std::ranges::nth_element(times, median);
  forgotten_ms_ = std::max(forgotten_ms_, *median);
  std::erase_if(last_ms_, [&](const auto& entry) { return entry.second <= *median; });
}

checking_sink::checking_sink(std::string_view tenant, timestamp now, point_rules rules, arrival_clock& clock,
                             device_check may_write)
    : tenant_(tenant),
      now_ms_(to_ms(now)),
      oldest_ms_(std::max<std::int64_t>(1, to_ms(now - rules.keep_points))),
      rules_(rules),
      clock_(clock),
      may_write_(std::move(may_write)) {}

void checking_sink::select(std::string_view device) {
  if (device_ == device) return;
  device_ = device;
  allowed_ = may_write_(device);
  partition_ = partition_of(device);
  arrival_ms_.reset();
}

std::optional<std::int64_t> checking_sink::arrival_ms_of(std::string_view series) {
  constexpr std::size_t series_per_millisecond_max = 4096;
  const auto name = hash64(series);
  if (!arrival_ms_ || arrived_series_.size() == series_per_millisecond_max ||
      std::ranges::binary_search(arrived_series_, name)) {
    arrival_ms_ = clock_.next_ms(tenant_, *device_, now_ms_);
    arrived_series_.clear();
  }
  arrived_series_.insert(std::ranges::lower_bound(arrived_series_, name), name);
  return arrival_ms_;
}

void checking_sink::point(std::string_view device, std::string_view series, const reading& point) {
  const auto& [at, has_time, value, exact] = point;
  constexpr double magnitude_max = 1e290;  // so that no sum overflows
  select(device);
  if (!allowed_) return reject(device, series, allowed_.error().code, allowed_.error().message);
  if (!(std::abs(value) <= magnitude_max))
    return reject(device, series, "value_too_large", "the magnitude of a value may be at most 1e290");
  auto at_ms = to_ms(at);
  if (!has_time && !rules_.keeps_arrival) {
    const auto given_ms = arrival_ms_of(series);
    if (!given_ms)
      return reject(device, series, "points_too_frequent",
                    "above 1,000 readings a second, points need their own times");
    at_ms = *given_ms;
  }
  if (at_ms < oldest_ms_)
    return reject(
        device, series, "point_too_old",
        to_rfc3339(at) + " is older than [telemetry] keep_points; check the device's clock and the unit of the time");
  if (at_ms > now_ms_ + to_ms(clock_lead_max))
    return reject(device, series, "point_in_future",
                  to_rfc3339(at) + " is more than an hour ahead; check the device's clock and time zone");
  points_.add(partition_, device, series, at_ms, value,
              {static_cast<std::uint32_t>(at.ns % ns_per_ms), exact, has_time && rules_.replaces, rules_.is_offline});
}

// A caller cannot add to the counts of a device that it may not write for.
void checking_sink::reject(std::string_view device, std::string_view series, std::string_view code,
                           std::string_view message) {
  if (!device.empty()) select(device);
  points_.reject({std::string(device), std::string(series), std::string(code), std::string(message)},
                 !device.empty() && allowed_);
}

}  // namespace bv::telemetry
