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
      {"uncertain-points-acknowledged",
       "Points are acknowledged although their leader was lost before it committed them.",
       "points_stored_once",
       {"cluster_sensors"}},
  };
}

}  // namespace bv::telemetry
