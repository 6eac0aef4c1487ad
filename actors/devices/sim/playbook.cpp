#include <bitvelocity/simulation/playbook.hpp>

#include "actors/devices/sim/simulation.hpp"
#include "actors/devices_simulation.hpp"

namespace bv::devices {

std::shared_ptr<const sim::playbook> playbook() {
  sim::playbook all;
  all.props = {sensor_kind()};
  all.make_workload = make_sensors;
  all.invariants = {alerts_follow_points(), shelves_count_once(), twin_versions()};
  all.mutants = mutants;
  all.scenarios = scenarios();
  all.workloads.push_back({1, R"(
[[crowd]]
type = "bv_device"
users = { min = 2, max = 4 }
entities = [1, 2, 3]
think = ["0s..50ms", "0s..500ms"]

[[crowd]]
type = "bv_device_group"
users = { min = 2, max = 4 }
entities = [1, 2, 3]
think = ["0s..50ms", "0s..500ms"]

[[crowd]]
type = "bv_alert_rule"
users = { min = 2, max = 4 }
entities = [1, 2, 3]
think = ["0s..50ms", "0s..500ms"]
)"});
  return std::make_shared<const sim::playbook>(std::move(all));
}

}  // namespace bv::devices
