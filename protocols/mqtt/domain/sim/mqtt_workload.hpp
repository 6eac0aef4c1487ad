#pragma once

#include <memory>
#include <vector>

#include "sim/plan/playbook.hpp"
#include "sim/run/workload.hpp"

namespace bv::mqtt {

/// The tables `[[mqtt_publisher]]`, `[[mqtt_subscriber]]` and `[[mqtt_broker]]`.
std::vector<sim::prop_kind> client_kinds();
std::vector<sim::invariant> delivery_invariants();
/// Null if the plan has no MQTT clients.
std::unique_ptr<sim::workload> make_workload(const sim::workload_environment& env);

}  // namespace bv::mqtt
