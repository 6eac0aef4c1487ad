// What nodes that share a shard can do wrong among themselves.
#include "sim/hunt/mutant_areas.hpp"

namespace bv::sim {

std::vector<mutant> replica_mutants() {
  return {
      {"vote-not-durable", "A server sends its vote before persisting it.", "promises_kept"},
      {"term-not-durable", "A server takes part in a new term before that is on its disk.", "promises_kept"},
      {"new-term-saved-on-io-thread", "An I/O thread handles a Raft message whose term must be written to the disk.",
       "crashes"},
      {"follower-acknowledges-early", "A follower acknowledges a batch that is still being written.", "promises_kept"},
      {"leader-counts-itself-early", "A leader counts itself towards the quorum before its own write is durable.",
       "commits_are_safe"},
      {"prior-term-committed-by-counting", "A new leader commits a batch of an earlier term by counting replicas.",
       "commits_are_safe"},
      {"time-closed-before-commit", "A node takes a time for closed before it has the batches that the leaders report.",
       "read_models_follow"},
      {"stale-vote-counted", "A candidate counts votes that it got in an earlier term.", "one_leader_a_term"},
      {"conflicting-tail-kept", "A follower assumes that an existing entry matches the leader's entry at that index.",
       "replicas_agree"},
      {"unverified-tail-reported", "A follower acknowledges entries that were never compared with the leader's log.",
       "commits_are_safe"},
      {"feed-leaves-an-entry-out", "Catch-up from the journal skips the first entry of each page.", "settles"},
      {"range-keeps-conflict", "A follower appends a range record to entries of a deposed leader.", "replicas_agree"},
      {"range-loses-digest", "A range record has the digest of the log before its batches.", "log_sound"},
      {"committed-cursor-ahead", "The stored commit cursor includes uncommitted batches, and a restart trusts it.",
       "commits_are_safe"},
      {"corrupt-log-cut-off", "A corrupt log is truncated like a torn write and fetched again from the leader.",
       "promises_kept"},
      {"leaders-end-slept-through", "The replicas of an idle shard stay quiescent after the leader's node has died.",
       "answered"},
  };
}

std::vector<mutant> leader_mutants() {
  return {
      {"deposed-leader-serves-read", "A leader serves reads from memory without confirming its leadership.",
       "linearizable"},
      {"deposed-leader-acknowledges", "A deposed leader acknowledges its proposals as if they were committed.",
       "acknowledged_once"},
      {"entity-hosted-twice", "A deposed leader keeps serving until its first write is rejected.",
       "read_models_follow"},
      {"served-before-level", "A new leader serves before it has applied all committed batches.", "log_sound"},
      {"served-before-facts-level", "A returning node leads before its read models have caught up.",
       "served_when_level"},
      {"taken-in-twice", "A deposed leader applies the batches that it committed a second time.", "read_models_follow"},
      {"step-down-keeps-entities", "A deposed leader keeps its entities in memory and reuses them when it leads again.",
       "log_sound"},
      {"refused-proposal-ignored", "A batch that the group rejects is dropped, but the entities keep its changes.",
       "crashes"},
      {"new-leader-has-no-timers",
       "A node that leads once more does not read the timers that others have set meanwhile.", "timers_fire"},
      {"forwarded-without-id", "A command that goes to the leader's node loses its id: a retry is a second effect.",
       "acknowledged_once"},
      {"request-numbers-start-over",
       "A restarted process reuses request numbers and accepts a response meant for its predecessor.",
       "acknowledged_once"},
      {"link-takes-no-time",
       "A command's age excludes network transit, so a late command takes effect after the client was told that it "
       "failed.",
       "acknowledged_once"},
      {"standstill-forgotten", "A node that was paused treats requests buffered in its sockets as new.",
       "acknowledged_once"},
      {"stop-forgets-reads", "A shard stops while reads are still waiting for leadership confirmation.", "answered"},
      {"stale-view-before-commit", "A stale read returns uncommitted state from the leader's memory.",
       "stale_is_committed"},
  };
}

std::vector<mutant> mistake_mutants() {
  return {
      {"member-opened-alone", "A member's data directory can be opened without its cluster.", "mistakes_reported"},
      {"member-name-not-checked", "A member's data directory can be opened with another member's config.",
       "mistakes_reported"},
      {"missing-identity-ignored", "A member's log is opened although its identity file is missing.",
       "mistakes_reported"},
      {"missing-files-ignored", "A node starts although files of its log are missing.", "mistakes_reported", {}, true},
      {"conflicting-append-accepted", "A follower does not compare the leader's history with its own.",
       "mistakes_reported"},
      {"quarantine-without-quorum", "One peer with another history is enough to quarantine a replica.",
       "no_false_alarm"},
      {"quarantine-not-stored", "A restart ends a quarantine.", "mistakes_reported"},
      {"rolled-back-follower-not-fed", "An idle leader trusts what a follower acknowledged before it was rolled back.",
       "settles"},
      {"clock-jump-followed", "Node time follows a jump of the machine's clock.", "timers_fire"},
      {"boot-clock-trusted", "A member believes the clock that it started with.", "timers_fire"},
      {"skewed-node-leads", "A member with a skewed clock keeps its shards.", "mistakes_reported"},
      {"second-copy-admitted", "A member links with a second process that has a peer's ID.", "mistakes_reported"},
  };
}

std::vector<mutant> feed_mutants() {
  return {
      {"feed-progress-ahead-of-events", "A feed reports an index before it has sent all events up to there.",
       "read_models_follow"},
      {"filtered-events-are-absent", "A reader takes the events that a feed has filtered out for missing.",
       "read_models_follow"},
      {"pending-page-is-empty", "A causal read model continues while a shard's page is on its way.",
       "read_models_follow"},
      {"not-here-is-absent", "A decision takes a row that is on another node for a row that does not exist.",
       "facts_known"},
      {"copy-dropped-too-early", "A node removes its copy as soon as the placement no longer names it.",
       "promises_kept"},
  };
}

std::vector<mutant> region_mutants() {
  return {
      {"cut-at-committed-ends", "A source sends each shard's committed end as the cut, instead of a closed time.",
       "follower_consistent"},
      {"promotion-at-own-cut", "A follower node proposes its own cut without comparing it with those of its siblings.",
       "losses_reported"},
      {"region-admits-second-copy", "A follower links with any process that has the name of a primary's node.",
       "follower_consistent"},
      {"fence-lost-at-restart", "A fenced node accepts writes again after its restart.", "fence_holds"},
      {"higher-epoch-not-fenced", "A primary stores the other region's promotion, but stays the primary.",
       "fence_holds"},
  };
}

}  // namespace bv::sim
