#include "actors/devices/telemetry/sim/mutants.hpp"

namespace bv::telemetry {

std::vector<sim::mutant> mutants() {
  return {
      {"state-written-without-command",
       "Retention drops batches of points that no seal has compressed.",
       "points_stored_once",
       {"sensors"}},
      {"repeated-point-sealed-again",
       "A point that repeats a sealed one is added to the roll-ups again.",
       "points_stored_once",
       {"sensors"}},
      {"late-block-replaces-row",
       "A block replaces the earlier blocks of its time window.",
       "points_stored_once",
       {"sensors"}},
      {"correction-ignored", "A correction does not replace an open point.", "points_stored_once", {"sensors"}},
      {"erased-roll-up-stays",
       "A roll-up still counts a point that was corrected or deleted.",
       "points_stored_once",
       {"sensors"}},
      {"erased-roll-up-not-restored",
       "A correction or deletion takes the other points of its hour out of the roll-ups.",
       "points_stored_once",
       {"sensors"}},
      {"deletion-keeps-open-points",
       "Deleting a range leaves the points that are not sealed yet.",
       "points_stored_once",
       {"sensors"}},
      {"uncertain-points-acknowledged",
       "Points are acknowledged although their leader was lost before it committed them.",
       "points_stored_once",
       {"cluster_sensors"}},
  };
}

}  // namespace bv::telemetry
