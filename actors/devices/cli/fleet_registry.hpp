#pragma once

#include <string>
#include <vector>

#include "actors/devices/cli/node_api.hpp"
#include "actors/devices/cli/simulated_device.hpp"

/// The simulated fleet in the node's registry. Whatever exists already is kept, so a user's edits survive the next run.
namespace bv::tools::devices {

result<void> create_groups(node_api& api, const std::vector<simulated_device>& fleet);

/// Registers the device, reports its settings and applies its twin.
result<void> register_device(node_api& api, simulated_device& device);

/// Creates sample alert rules for the groups. `interval` is the time between readings.
result<void> create_rules(node_api& api, const std::vector<simulated_device>& fleet, duration interval);

/// Lets the shelf's weight set the stock of `sku`.
result<void> connect_shelf(node_api& api, const std::vector<simulated_device>& fleet, const std::string& sku);

/// Applies changes of desired state, and stops devices that were disabled or removed.
class twin_follower {
 public:
  /// Skips the events so far. Call it before the devices read their twins.
  result<void> skip_past_events(node_api& api);
  result<void> poll(node_api& api, std::vector<simulated_device>& fleet);

 private:
  result<boost::json::object> next_page(node_api& api);

  std::string cursor_;
};

}  // namespace bv::tools::devices
