#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "actors/devices/contracts/monitor.hpp"

namespace bv::devices::monitor {

/// Points reach a monitor in rounds that start this far apart (sagas/monitor_feed.cpp).
inline constexpr duration round_interval = std::chrono::seconds{1};
/// Added to each timer, so that a point that waits for its round is evaluated first.
inline constexpr duration timer_grace = round_interval * 3 / 2;

/// The series that a plan needs, each with whether it needs an anomaly score. The empty name stands for all series.
std::map<std::string, bool, std::less<>> watched_series(const plan& current);

/// When a `silent` condition begins to hold.
timestamp silence_deadline(const alert_rule::condition& test, const series_status& series, const rule_status& rule);

/// A timer that runs before that deadline. If either is late, the node was down and the device could not reach it.
timestamp outage_probe(const alert_rule::condition& test, const series_status& series, const rule_status& rule);

/// One command of a monitor.
struct occasion {
  timestamp now;
  std::string_view device;
  std::uint64_t version = 0;  ///< of the monitor before the events that are returned
};

/// Evaluates the new points in the order of their times, and then the timers that are due. Returns no events if
/// nothing changes. It triggers each rule and counts each shelf at most once.
std::vector<event> evaluate(const state& current, const decltype(observe::series)& input, const occasion& when);

/// How the inventory knows a shelf's sensor.
inline std::string sensor_name(std::string_view shelf, std::string_view device) {
  return std::string(shelf).append("/").append(device);
}

}  // namespace bv::devices::monitor
