#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <memory>

namespace bv::devices {

/// `[[level_sensor]]`: a registered device that sends the series `level`.
sim::prop_kind sensor_kind();
std::unique_ptr<sim::workload> make_sensors(const sim::workload_environment& env);

sim::invariant alerts_follow_points();
sim::invariant shelves_count_once();
sim::invariant twin_versions();

std::vector<sim::mutant> mutants();

}  // namespace bv::devices
