#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/devices/contracts/monitor.hpp"

namespace bv::devices {

/// Points in one command to a monitor, so that it stays far below the size limit.
inline constexpr std::size_t points_per_command_max = 16'384;

/// The events that a round takes.
std::vector<runtime::event_interest> round_interests();

/// What a monitor needs to know of a stored point besides its time and value.
struct point_origin {
  std::uint64_t store_version = 0;
  bool has_number = true;  ///< otherwise it only ends a silence
  bool is_offline = false;
};

/// What one monitor has yet to receive in a round.
class monitor_input {
 public:
  /// Selects the series to keep. Without any, the monitor gets only its plan.
  void watch(const monitor::plan& plan);
  [[nodiscard]] bool watches() const { return !series_.empty(); }
  void add(std::string_view series, monitor::point point, timestamp arrived_at, point_origin origin = {});
  /// Drops the points in a range that was deleted from the store, and tells the monitor.
  void delete_range(std::string_view series, const monitor::deleted_range& range);
  /// Drops the points of a series that was removed from the store, and tells the monitor.
  void remove(std::string_view series, timestamp at);
  /// Whether a watched series has received a point or has lost some.
  [[nodiscard]] bool has_news() const;

  /// Removes the oldest points, at most points_per_command_max, and returns them as a command. After the first call,
  /// the input must not change.
  monitor::observe take_command(monitor::plan plan);
  [[nodiscard]] bool has_points() const { return taken_ < points_.size(); }

 private:
  struct series_point {
    const std::string* series;  ///< a key of `series_`
    monitor::point point;
  };
  struct series_news {
    timestamp arrived_at, removed_at;
    std::uint64_t store_version = 0;
    bool is_alive = false;
    std::vector<monitor::deleted_range> deleted;

    [[nodiscard]] bool any() const {
      return arrived_at != timestamp{} || removed_at != timestamp{} || !deleted.empty();
    }
  };
  /// Calls `visit(name, news)` for the watched series with that name, and for the one with that name without its bucket.
  template <class Visit>
  void for_each_watched(std::string_view series, const Visit& visit);

  std::map<std::string, series_news, std::less<>> series_;
  std::vector<series_point> points_;
  std::size_t taken_ = 0;  ///< how many of `points_` are in earlier commands
};

/// Sorts events by the monitors that they concern. `registry` must include the events and outlive the round.
class round {
 public:
  explicit round(const runtime::projection_view& registry) : registry_(registry) {}

  result<void> add(const runtime::logged_event& event);
  /// The monitors that need a command.
  std::map<entity_key, monitor_input> finish() &&;

 private:
  struct tenant_inputs {
    std::map<std::string, monitor_input, std::less<>> devices;  ///< with points in this round, watched or not
    std::set<std::string> replanned, replanned_groups;
  };

  result<void> add_telemetry(const runtime::logged_event& event, tenant_inputs& inputs) const;
  result<void> add_device_change(const runtime::logged_event& event, tenant_inputs& inputs) const;
  result<void> replan(std::string_view tenant, const alert_rule::target& target, tenant_inputs& inputs) const;

  const runtime::projection_view& registry_;
  std::map<std::string, tenant_inputs, std::less<>> tenants_;
};

}  // namespace bv::devices
