// What the engine of the sagas can do wrong.
#include "sim/hunt/mutant_areas.hpp"

namespace bv::sim {

std::vector<mutant> saga_mutants() {
  return {
      {"unknown-outcome-under-new-id",
       "Every attempt of a saga's call has a command id of its own, so a retry is a second effect.", "sagas_end"},
      {"unknown-outcome-is-refusal", "A call that timed out is assumed to have had no effect and is not compensated.",
       "money_conserved"},
      {"undo-from-journaled-step",
       "A stopped saga compensates only its journaled steps, not those that ran ahead of the journal.",
       "money_conserved"},
      {"deadline-not-persisted", "A saga that is read back from the journal has no deadline any more.", "timers_fire"},
      {"deadline-past-point-of-no-return", "The deadline aborts a saga that is past its point of no return.",
       "sagas_end"},
      {"cancel-races-confirm", "Cancellation compensates a saga that is past its point of no return.", "sagas_end"},
      {"rejected-capture-parks", "A saga is parked although the rejected step may be compensated.", "sagas_end"},
      {"parked-letter-lost", "A saga that can't go on is discarded instead of parked for an operator.", "sagas_end"},
      {"retry-not-armed", "No timer is set for a saga's next retry.", "sagas_end"},
      {"follower-not-told-again",
       "A saga records that it notified another saga of its end although the notification failed.", "sagas_end"},
      {"restart-taken-for-deployment", "Reactions skip the pending events from before every start, not only the first.",
       "sagas_end"},
      {"breaker-never-half-opens", "A circuit breaker that has opened stays open.", "sagas_end"},
      {"service-without-deadline", "Calls to a hanging service never time out.", "sagas_end"},
      {"saga-answered-at-decision",
       "A saga continues before its command's batch is appended, so a later step can survive a crash without it.",
       "sagas_end"},
      {"call-precedes-own-batch",
       "A saga calls another shard before its own batch is released, so the effect can survive a crash without it.",
       "sagas_end"},
      {"barrier-omits-own-batch", "A call leaves the node before the saga's own open batch is committed.",
       "money_conserved"},
      {"barrier-only-at-point-of-no-return",
       "A call that can be compensated leaves the node before the earlier steps are committed.", "money_conserved"},
      {"reaction-answered-at-append",
       "A reaction's cursor moves when its command is appended, so a crash can keep the cursor and lose the command.",
       "sagas_end"},
      {"cluster-continues-at-append",
       "Sagas continue at append in a cluster, where each shard commits by itself or loses its leader.",
       "money_conserved"},
      {"published-out-of-order",
       "Each shard publishes only its own batches, so an effect can be read before a cause that shares its fsync.",
       "log_sound"},
      {"saga-span-per-leader", "Each leader gives a saga's span a new ID, so earlier steps lose their parent.",
       "traces_connected"},
  };
}

}  // namespace bv::sim
