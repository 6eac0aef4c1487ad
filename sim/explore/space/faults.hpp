#pragma once

#include <cstdint>
#include <vector>

#include "sim/explore/space/chooser.hpp"
#include "sim/explore/space/inventory.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim::space {

/// Adds short faults of nodes, disks, clocks, links and the primary service. They end with the chaos phase, so any
/// combination of them is survivable. One source uses a random subset of these kinds.
class fault_source {
 public:
  /// The arguments must outlive it.
  fault_source(plan& target, const inventory& domains, chooser& random);

  void add_at(duration time);
  /// Several faults from `time` on, which overlap or hit a node while it stops or starts.
  void add_burst(duration time);
  /// Impairs one node from `time` on, and adds clients and further faults while that lasts.
  void add_episode(duration time);
  /// Up to two faults that wait for a probe which the operation reaches.
  void add_during_operation(const fault& operation);
  /// One that makes the primary service slow or unreliable, if the workload can call it.
  void add_for_service(duration time);
  void add_on_probe();
  void add_on_event();
  /// A few faults with all kinds of trigger. The timed ones begin between `from` and `until`.
  void add_several(duration from, duration until);

  /// A fault that is valid for the trigger.
  [[nodiscard]] fault draw_for(const trigger& when);

 private:
  enum class fault_type : std::uint8_t { crash, stop, pause, link, slow_disk, disk_full, disk_error, clock, service };

  void add_on_write();
  duration add_impairment(duration time, std::uint16_t node, duration length);
  duration add_slow_restart(duration time, std::uint16_t node, duration start_time);
  [[nodiscard]] std::uint16_t draw_node(const trigger& when);
  [[nodiscard]] fault draw_on(const trigger& when, std::uint16_t node, fault_type type, duration length);
  [[nodiscard]] link_fault draw_link(std::uint16_t node);
  [[nodiscard]] duration draw_length();

  plan& target_;
  const inventory& domains_;
  chooser& random_;
  std::vector<fault_type> types_;
};

trigger at_time(duration time);
/// An event that the plan's workload is likely to cause, and a delay.
trigger draw_event_trigger(const plan& source, const inventory& domains, chooser& random);
/// Between a cause and its fault: none, or up to a second.
duration draw_delay(chooser& random);

}  // namespace bv::sim::space
