#include "protocols/mqtt/domain/sim/mqtt_workload.hpp"
#include "protocols/mqtt_simulation.hpp"
#include "sim/hunt/mutants.hpp"

namespace bv::mqtt {

std::vector<sim::mutant> broker_mutants();  // mutants.cpp

std::shared_ptr<const sim::playbook> playbook() {
  sim::playbook all;
  all.props = client_kinds();
  all.make_workload = make_workload;
  all.invariants = delivery_invariants();
  all.mutants = broker_mutants;
  all.scenarios = scenarios();
  all.workloads.push_back({1, R"(
[[mqtt_broker]]
name = "broker"
partitions = [1, 3]
park_ms = [100, 10000]

[[mqtt_publisher]]
client_id = "sensor"
count = [1, 2]
qos = [1, 2]
messages = 20
drop_per_mille = [0, 30]

[[mqtt_subscriber]]
client_id = "archive"
qos = [1, 2]
drop_per_mille = [0, 20]
)"});
  return std::make_shared<const sim::playbook>(std::move(all));
}

}  // namespace bv::mqtt
