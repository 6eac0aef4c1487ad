// What the simulator found: real once, mended, and kept here.
#include "sim/hunt/mutant_areas.hpp"

namespace bv::sim {

std::vector<mutant> found_mutants() {
  return {
      {"late-authorization-holds",
       "An authorization that comes to the processor after its reversal holds the money for ever.", "money_conserved"},
      {"wake-up-put-off-too-far",
       "A timer that fires early for a passivated entity is postponed beyond the shard's next timer scan.", "awaited"},
      {"processor-given-up-early", "Calls to an unresponsive processor are abandoned with attempts left.", "expected"},
      {"step-asked-from-the-start", "Each attempt of a step repeats all its calls, so a full shard always rejects one.",
       "sagas_end"},
      {"debts-of-an-earlier-lead",
       "A node that leads again waits for deliveries from its earlier term that another node has completed.",
       "settles"},
      {"backup-cut-not-closed",
       "A backup cuts each shard wherever the node has applied it, so it can hold an effect without its cause.",
       "books_balance"},
  };
}

std::vector<mutant> regression_mutants() {
  return {
      {"served-while-starting", "A single node decides commands before its read models are open.", "facts_known"},
      {"followers-start-after-stop", "A node that is stopped while it starts still spawns its log followers.",
       "crashes"},
      {"forgotten-leader-ignored",
       "A joining node that replays old memberships ignores its leader's frames and keeps the connection.", "settles"},
      {"only-seeds-asked", "An admitted node asks only its seeds, although they have left the cluster.", "settles"},
      {"founders-at-oldest-level", "A new cluster starts at feature level 1, and records one founder's level a second.",
       "undisturbed"},
      {"hand-over-fails-waiting-commands",
       "A command that waits for the read models fails when its shard moves to another leader.", "undisturbed"},
      {"delays-follow-clock-back",
       "When a node's clock is set back, its shards postpone passivation and retries by as much.", "bounded_memory"},
      {"refused-batch-replaced", "The next batch takes the log index of a batch that the group refused.", "log_sound"},
      {"same-instant-timer-lost", "A timer that is still due after its command is not armed again.", "timers_fire"},
      {"ids-age-during-outage", "Command IDs expire while all nodes are down, so a saga's repeated call is a new one.",
       "sagas_end"},
      {"http-conflict-always-final", "A 409 counts as a rejection although the first attempt is still in progress.",
       "expected"},
      {"repeated-reply-without-events", "A repeated command returns its first response without the events.",
       "expected"},
      {"repeated-local-time-fires-twice", "A schedule fires twice at a local time that a clock change repeats.",
       "expected"},
      {"skipped-local-time-dropped", "A schedule does not fire at a local time that a clock change skips.", "expected"},
      {"missed-times-not-counted", "A schedule drops the times of an outage without recording them.",
       "schedules_fire_once"},
      {"pause-made-up", "A resumed schedule runs the times of its pause.", "schedules_fire_once"},
      {"changed-rule-fires-past-time", "A schedule's new rule fires for times before the change.",
       "schedules_fire_once"},
      {"overlap-ignored", "A schedule starts a run while the previous one is unfinished.", "schedules_fire_once"},
      {"unconfirmed-start-counts", "A schedule records a run as started although its start was not confirmed.",
       "schedules_fire_once"},
      {"overloaded-reaction-repeats-all",
       "Each attempt at an event sends all requests of its reactions at once, so a full shard always rejects one.",
       "settles"},
      {"followers-notified-from-the-start",
       "Each attempt notifies all sagas that wait for a saga's end, so a full shard always rejects the same ones.",
       "expected"},
      {"region-link-takes-no-time",
       "The primary treats a delayed command from the follower as new, although it has rejected a later copy.",
       "acknowledged_once"},
      {"pause-at-start-unnoticed", "A node that is paused before its first heartbeat treats buffered requests as new.",
       "acknowledged_once"},
      {"newest-clock-offset-only",
       "A command's arrival time is translated with a later clock offset, so a delayed copy appears to be new.",
       "acknowledged_once"},
      {"rejection-ends-with-clock-set-back",
       "After the leader's clock is set back, a temporary rejection no longer applies to delayed copies.",
       "acknowledged_once"},
      {"empty-cut-not-promotable", "A follower cannot be promoted until the primary has committed a record.",
       "settles"},
      {"failed-group-sends-entries", "A sole voter that could not store its term sends an entry that it does not have.",
       "crashes"},
      {"rejoin-waits-for-followers", "A former primary waits for a quorum of members that have missed its whole epoch.",
       "settles"},
      // Bugs of workflows, which no built-in domain has.
      {"call-id-without-iteration", "A workflow that continues reuses the command ids of its first iteration.",
       "expected"},
      {"sleep-without-timer", "No timer is set for the end of a workflow's sleep or wait.", "timers_fire"},
      {"awaited-signal-stays-pending", "A workflow receives the same signal at every wait.", "sagas_end"},
      {"workflow-skips-last-compensation", "A workflow does not compensate its newest step.", "sagas_end"},
      {"filter-misses-replaced-events", "A filter for a new event does not match the stored events that it replaces.",
       "read_models_follow"},
      {"deletion-missing-from-snapshot", "A deleted entity that is loaded from a snapshot accepts commands again.",
       "closed_is_last"},
      {"deleting-event-erased",
       "Erasure drops the deleting event too, so a node that was down keeps the entity's rows.", "read_models_follow"},
      // Bugs of the simulator itself.
      {"response-outlives-process", "A service's response is delivered to a process that has crashed.", "crashes"},
      {"paused-requests-overtaken", "When a pause ends early, new requests overtake those that have waited.",
       "acknowledged_once"},
      {"simulated-connectors-untraced", "Connectors record no spans, but their commands name them as parents.",
       "traces_connected"},
      {"newcomer-not-suspended", "A node that waits to be admitted keeps sending requests while idle time is skipped.",
       "runaway"},
      {"disks-read-while-busy", "The disks are checked before all nodes have the latest commit.", "log_sound"},
  };
}

std::vector<mutant> evaluation_mutants() {
  return {
      {"learner-refuses-vote", "A server that has not heard of its promotion to a voter grants no vote.", "settles"},
      {"configuration-sent-before-durable", "A leader sends a configuration that it can still lose in a crash.",
       "settles"},
      {"leaving-node-cut-off", "A leaving node stops receiving membership changes while it still leads a shard.",
       "settles"},
      {"compensated-call-still-acts", "A delayed call of a saga takes effect after its compensation.", "sagas_end"},
      {"late-follower-not-told", "A saga that joins while others are notified of a saga's end is never notified.",
       "sagas_end"},
      {"fence-keeps-callbacks", "A fenced shard delivers responses and timers to supervisors that it has destroyed.",
       "crashes"},
  };
}

}  // namespace bv::sim
