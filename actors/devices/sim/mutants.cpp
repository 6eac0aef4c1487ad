#include <bitvelocity/simulation/playbook.hpp>

#include "actors/devices/sim/simulation.hpp"

namespace bv::devices {

std::vector<sim::mutant> mutants() {
  return {
      {"monitor-takes-late-points",
       "A late point replaces a newer one's value.",
       "alerts_follow_points",
       {"device_alerts"}},
      {"monitor-ignores-correction",
       "A correction of the newest point does not reach the rules.",
       "alerts_follow_points",
       {"device_alerts"}},
      {"duration-waits-for-point",
       "A rule's duration is judged only at the next point.",
       "alerts_follow_points",
       {"alert_without_points", "device_alerts"}},
      {"alert-outlives-rule",
       "An alert stays open when its rule no longer applies.",
       "alerts_follow_points",
       {"device_alerts"}},
      {"monitor-command-not-repeated",
       "Points are dropped when their monitor is busy or unavailable.",
       "alerts_follow_points",
       {"device_alerts"}},
      {"shelf-counts-sold-twice",
       "A shelf's count ignores the units that are sold but not yet shipped.",
       "shelves_count_once",
       {"shelf_sensors"}},
      {"release-ignores-shelves",
       "Released and restocked units become available although the shelves do not hold them.",
       "shelves_count_once",
       {"shelf_sensors"}},
      {"twin-ignores-version", "A conditional patch is applied to any version.", "twin_versions", {"device_twins"}},
  };
}

}  // namespace bv::devices
