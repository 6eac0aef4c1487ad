// What a single node can do wrong: its journal, its entities, time, and those who follow the log.
#include "sim/hunt/mutant_areas.hpp"

namespace bv::sim {

std::vector<mutant> journal_mutants() {
  return {
      {"acknowledge-before-fsync", "A command is acknowledged before it is durable.", "acknowledged_once"},
      {"acknowledge-all-in-flight", "When one batch is durable, the next batch in flight is also treated as durable.",
       "acknowledged_once"},
      {"duplicate-answered-early", "A duplicate command is acknowledged while the original is still being written.",
       "acknowledged_once"},
      {"view-before-commit", "A read returns state that is not yet durable and that a crash can lose.", "linearizable"},
      {"fsync-error-ignored", "The node treats a failed journal write as successful.", "acknowledged_once"},
      {"late-answer-is-refusal", "A command that misses its deadline is reported as rejected but is still written.",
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
      {"rejection-not-remembered", "A rejection is not stored, so a retry may be accepted.", "acknowledged_once"},
      {"passing-refusal-not-kept",
       "A temporary rejection is not stored, so a delayed copy of the command takes effect after the client was told "
       "that it failed.",
       "acknowledged_once"},
      {"snapshot-off-by-one",
       "The snapshot of a passivated entity names the version before, so its last record takes effect twice.",
       "last_state_is_the_log"},
      {"stale-read-during-recovery", "A read during an entity's recovery returns the initial state.", "linearizable"},
      {"stashed-command-forgotten",
       "During an entity's recovery only the first request is kept; the others get no response.", "bounded_memory"},
      {"passivation-drops-pending-command",
       "A full shard drops the pending requests of an entity that it has just recovered.", "bounded_memory"},
      {"passivation-drops-timer", "Passivation with a snapshot takes the entity's timer out of the index.",
       "timers_fire"},
      {"running-saga-passivated", "A saga that runs is passivated like anything idle, and its supervisor with it.",
       "sagas_end"},
      {"live-entities-unbounded", "However many entities are live, only the idle ones leave the memory.",
       "bounded_memory"},
      {"entity-bytes-unbounded", "Entities are evicted by their number, but never by their size.", "bounded_memory"},
      {"overload-leaks-admission",
       "A request rejected for overload keeps its admission slot, so the overload never ends.", "bounded_memory"},
  };
}

std::vector<mutant> time_mutants() {
  return {
      {"timer-lost-at-restart", "Startup loads future timers, but not those that came due while the node was down.",
       "timers_fire"},
      {"event-and-timer-not-atomic", "A timer is stored only in the index, not in its record, so a crash can lose it.",
       "timers_fire"},
      {"busy-entity-not-woken", "A timer that fires while its entity is being written is dropped instead of postponed.",
       "timers_fire"},
      {"early-wake-up-forgotten", "A timer that fires early is not rescheduled.", "timers_fire"},
  };
}

std::vector<mutant> follower_mutants() {
  return {
      {"subscription-skips-unfinished",
       "A subscription's cursor advances past unfinished events, so a crash skips them.", "sagas_end"},
      {"subscription-drops-failed-event",
       "An event counts as handled even if its handler failed, for example due to overload.", "sagas_end"},
      {"log-wake-up-lost",
       "A batch announces only the event types of its first record, so log consumers skip the others.", "sagas_end"},
      {"projection-cursor-ahead",
       "After a page of events a read model's cursor moves to the end of the log, not of the page.",
       "read_models_follow"},
      {"rows-written-without-cursors", "A read model writes its rows without its cursors, so a restart repeats events.",
       "read_models_follow"},
      {"removal-not-written", "A read model does not write removals, so a written row comes back.",
       "read_models_follow"},
      {"scan-misses-unwritten-rows", "A scan of a read model sees only the rows that have been written.",
       "read_models_follow"},
      {"decoded-row-from-before-page", "A handler gets a decoded row without the changes of the page's earlier events.",
       "read_models_follow"},
      {"refused-by-stale-facts", "A command handler treats data missing from a lagging read model as nonexistent.",
       "facts_known"},
  };
}

}  // namespace bv::sim
