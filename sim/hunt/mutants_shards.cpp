// What a single node can do wrong: its journal, its entities, time, and those who follow the log.
#include "sim/hunt/mutant_areas.hpp"

namespace bv::sim {

std::vector<mutant> journal_mutants() {
  return {
      {"acknowledge-before-fsync", "A command is answered when it is decided, not when it is on the disk.",
       "acknowledged_once"},
      {"acknowledge-all-in-flight",
       "When one batch is durable, the one that is still being written behind it is taken for durable too.",
       "acknowledged_once"},
      {"duplicate-answered-early",
       "A repeated command is answered from memory while the first of it is still being written.", "acknowledged_once"},
      {"view-before-commit", "A view shows what is decided and not yet on the disk; a crash takes it back.",
       "linearizable"},
      {"fsync-error-ignored", "The node takes a journal that reports a failed write for one that has written.",
       "acknowledged_once"},
      {"late-answer-is-refusal",
       "A command that is not written inside its deadline is answered as refused, and is written all the same.",
       "acknowledged_once"},
      {"write-not-synced", "The journal's writes stay in the page cache.", "acknowledged_once", {}, true},
      {"write-error-ignored",
       "The journal drops the database's status: a write that failed counts as done.",
       "acknowledged_once",
       {},
       true},
      {"torn-tail-accepted",
       "A torn write at the end of the journal is left there at the next start.",
       "log_sound",
       {},
       true},
  };
}

std::vector<mutant> entity_mutants() {
  return {
      {"entity-index-one-record-behind",
       "The index that a restart builds from the log points to the record before each entity's newest.", "log_sound"},
      {"dedupe-missing-from-snapshot",
       "A snapshot holds the state without the command ids, so a retry after it is a second effect.",
       "acknowledged_once"},
      {"one-dedupe-entry-a-batch",
       "Of the commands that an entity took in one batch, recovery remembers only the first.", "acknowledged_once"},
      {"rejection-not-remembered", "A refused command is not remembered: its retry may be accepted.",
       "acknowledged_once"},
      {"passing-refusal-not-kept",
       "A refusal for now is forgotten at once: an earlier copy of the command that comes late does what the client "
       "was told had not been done.",
       "acknowledged_once"},
      {"snapshot-off-by-one",
       "The snapshot of a passivated entity names the version before, so its last record takes effect twice.",
       "last_state_is_the_log"},
      {"stale-read-during-recovery",
       "A view that comes while its entity is being read back is answered with the initial state.", "linearizable"},
      {"stashed-command-forgotten",
       "While an entity is being read back only the first request for it is kept; the others are never answered.",
       "bounded_memory"},
      {"passivation-drops-pending-command",
       "A shard that is full drops what waited for the entity that it has just read back.", "bounded_memory"},
      {"passivation-drops-timer", "Passivation with a snapshot takes the entity's timer out of the index.",
       "timers_fire"},
      {"running-saga-passivated", "A saga that runs is passivated like anything idle, and its supervisor with it.",
       "sagas_end"},
      {"live-entities-unbounded", "However many entities are live, only the idle ones leave the memory.",
       "bounded_memory"},
      {"overload-leaks-admission", "A request that is turned away as too many keeps its place: overload never ends.",
       "bounded_memory"},
  };
}

std::vector<mutant> time_mutants() {
  return {
      {"timer-lost-at-restart",
       "A start reads the wake-ups that are to come, not those that came due while the node was down.", "timers_fire"},
      {"event-and-timer-not-atomic",
       "A record does not carry the wake-up that it causes: only the index has it, which a crash may set back.",
       "timers_fire"},
      {"busy-entity-not-woken",
       "A wake-up that comes while a record of its entity is being written is dropped instead of put off.",
       "timers_fire"},
      {"early-wake-up-forgotten", "A wake-up that turns out to be too early is not armed again for the right time.",
       "timers_fire"},
  };
}

std::vector<mutant> follower_mutants() {
  return {
      {"subscription-skips-unfinished",
       "A subscription's cursor is written behind all that was read, not behind what is done: a crash skips the rest.",
       "sagas_end"},
      {"subscription-drops-failed-event",
       "An event whose handler failed, an overloaded shard being enough, counts as done.", "sagas_end"},
      {"log-wake-up-lost",
       "A batch tells followers only what kinds of events its first record has, and they pass by the others.",
       "sagas_end"},
      {"projection-cursor-ahead",
       "After a page of events a read model's cursor moves to the end of the log, not of the page.",
       "read_models_follow"},
      {"refused-by-stale-facts", "A decision takes what its read models don't show yet for what isn't there.",
       "facts_known"},
  };
}

}  // namespace bv::sim
