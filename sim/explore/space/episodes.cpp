// Most bugs need several things at one node and at one time, which independent draws rarely give. An episode impairs
// one node, keeps clients busy meanwhile, and adds further faults before the node has recovered.
#include <algorithm>

#include "sim/explore/space/clients.hpp"
#include "sim/explore/space/faults.hpp"

namespace bv::sim::space {

using namespace std::chrono_literals;

/// A simulated start takes no time, so a pause that begins while the node is down stands for a slow start.
duration fault_source::add_slow_restart(duration time, std::uint16_t node, duration start_time) {
  const auto down = random_.log_time(2ms, 1s);
  target_.faults.push_back({at_time(time), node, crash_fault{.down = down}});
  target_.faults.push_back({at_time(time + down - 1ms), node, pause_fault{start_time}});
  return time + down;
}

/// Returns when the node is up and impaired.
duration fault_source::add_impairment(duration time, std::uint16_t node, duration length) {
  const auto choice = random_.number(1, 100);
  if (choice <= 20) return add_slow_restart(time, node, length);
  if (choice <= 35) {
    target_.faults.push_back({at_time(time), node, pause_fault{length}});
  } else if (choice <= 50 || (target_.where.nodes == 1 && choice <= 75)) {
    target_.faults.push_back({at_time(time), node, slow_disk_fault{length, {20ms, random_.log_time(50ms, 800ms)}}});
  } else {
    auto link = draw_link(node);
    link.lasts = length;
    target_.faults.push_back({at_time(time), 0, link});
  }
  return time;
}

void fault_source::add_episode(duration time) {
  const auto node = random_.node(target_.where.nodes);
  const auto length = random_.log_time(200ms, 3s);
  time = add_impairment(time, node, length);
  if (random_.percent(50))
    add_polling_clients(target_, domains_, time, length + 500ms, random_);
  else
    add_client_group(target_, domains_, time, random_);

  const auto other = random_.node(target_.where.nodes);
  const auto second = random_.percent(60) ? node : other;
  const auto type = random_.one_of({fault_type::crash, fault_type::crash, fault_type::stop, fault_type::stop,
                                    fault_type::pause, random_.element(types_)});
  for (auto left = random_.one_of<std::uint32_t>({0, 1, 1, 1, 2, 3}); left > 0; --left) {
    time += random_.log_time(5ms, std::min<duration>(length, 1s));
    target_.faults.push_back(draw_on(at_time(time), second, type, random_.log_time(10ms, 1s)));
  }
}

void fault_source::add_during_operation(const fault& operation) {
  std::vector<std::string_view> probes{"node_starting", "node_recovered"};
  if (std::holds_alternative<command_fault>(operation.what))
    probes = {"configuration_uncommitted", "configuration_uncommitted", "membership_change", "leadership_transfer",
              "log_transfer"};
  if (std::holds_alternative<region_fault>(operation.what)) probes = {"role_change", "role_restart"};
  if (std::holds_alternative<backup_fault>(operation.what)) probes = {"backup_running"};
  for (auto left = random_.number(0, 2); left > 0; --left) {
    trigger when;
    when.on_probe.emplace().name = random_.element(probes);
    when.on_probe->nth = random_.number(1, 8);
    if (random_.percent(40)) when.then_after = draw_delay(random_);
    target_.faults.push_back(draw_for(when));
  }
}

}  // namespace bv::sim::space
