#include <bitvelocity/domain.hpp>

#include "actors/devices/sagas/devices_sagas.hpp"
#include "actors/devices/views/alerts.hpp"
#include "actors/devices/views/lists.hpp"
#include "actors/devices/views/registry.hpp"
#include "actors/devices_aggregates.hpp"

namespace bv::devices {

bv::domain domain() {
  using namespace std::chrono_literals;
  return bv::domain("bv_devices")
      .aggregate(aggregates())
      .view(make_registry(), {make_list_devices, make_list_groups, make_list_rules, make_list_shelves})
      .view(make_alerts(), {make_list_alerts})
      .reaction(reactions())
      .subscriber(make_monitor_feed)
      .subscriber([](const runtime::note_handler&) { return make_shelf_claims(); })
      .retention([](const runtime::settings&) {
        return std::vector<runtime::retention_rule>{
            {.type = "bv_monitor", .keep = 1h, .way_back = 10min, .size_bytes_max = 256U << 20U}};
      });
}

}  // namespace bv::devices
