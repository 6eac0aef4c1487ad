#include "actors/domains/devices/sim/simulation.hpp"
#include "actors/domains/devices_simulation.hpp"
#include "sim/hunt/mutants.hpp"

namespace bv::devices {

std::shared_ptr<const sim::playbook> playbook() {
  sim::playbook all;
  all.props = {sensor_kind()};
  all.make_workload = make_sensors;
  all.invariants = {alerts_follow_points(), shelves_count_once(), twin_versions()};
  all.mutants = mutants;
  all.scenarios = scenarios();
  return std::make_shared<const sim::playbook>(std::move(all));
}

}  // namespace bv::devices
