// What nodes that share a shard can do wrong among themselves.
#include "sim/hunt/mutant_areas.hpp"

namespace bv::sim {

std::vector<mutant> replica_mutants() {
  return {
      {"vote-not-durable", "A server's vote leaves before it is on the disk.", "promises_kept"},
      {"term-not-durable", "A server takes part in a new term before that is on its disk.", "promises_kept"},
      {"follower-acknowledges-early",
       "A follower tells the leader of a batch that it has while it is still being written.", "promises_kept"},
      {"leader-counts-itself-early",
       "A leader counts itself among those that have a batch on disk while its own disk is still writing it.",
       "commits_are_safe"},
      {"prior-term-committed-by-counting",
       "A new leader counts who has a batch of an earlier term, and takes it for committed.", "commits_are_safe"},
      {"time-closed-before-commit", "A node takes a time for closed before it has the batches that the leaders report.",
       "read_models_follow"},
      {"stale-vote-counted", "A candidate counts votes that it got in an earlier term.", "one_leader_a_term"},
      {"conflicting-tail-kept",
       "A follower that has something at a place already takes it for what the leader has there.", "replicas_agree"},
      {"unverified-tail-reported",
       "A follower reports all that it has on disk, also what nobody has compared with the leader's.",
       "commits_are_safe"},
      {"feed-leaves-an-entry-out", "Who is far behind is fed from the journal, but for the first entry of each page.",
       "settles"},
      {"committed-cursor-ahead",
       "The cursor of what is committed is written for all that there is: a restart believes it.", "commits_are_safe"},
      {"corrupt-log-cut-off", "A log that has rotted is cut off there, as a torn one, and got again from the leader.",
       "promises_kept"},
      {"leaders-end-slept-through", "The replicas of an idle shard rest on when its leader's node has died.",
       "answered"},
  };
}

std::vector<mutant> leader_mutants() {
  return {
      {"deposed-leader-serves-read", "A leader answers views from memory without asking whether it still leads.",
       "linearizable"},
      {"deposed-leader-acknowledges", "A leader that is deposed answers what it has proposed as if it were committed.",
       "acknowledged_once"},
      {"entity-hosted-twice", "A leader that is deposed goes on serving until the first write is refused.",
       "read_models_follow"},
      {"served-before-level", "A new leader serves before all that is committed has taken effect on it.", "log_sound"},
      {"served-before-facts-level",
       "A node that was away leads before its read models have what was committed meanwhile.", "served_when_level"},
      {"taken-in-twice", "What a leader committed itself takes effect once more when it is deposed.",
       "read_models_follow"},
      {"step-down-keeps-entities",
       "A leader that is deposed keeps its entities in memory, and finds them there when it leads again.", "log_sound"},
      {"refused-proposal-ignored", "A batch that the group does not take is forgotten; the entities stay as if it had.",
       "crashes"},
      {"new-leader-has-no-timers",
       "A node that leads once more does not read the timers that others have set meanwhile.", "timers_fire"},
      {"forwarded-without-id", "A command that goes to the leader's node loses its id: a retry is a second effect.",
       "acknowledged_once"},
      {"request-numbers-start-over",
       "A process counts its requests from 1 again, and takes an answer to the process before for its own.",
       "acknowledged_once"},
      {"link-takes-no-time",
       "What a command has waited is reckoned without its way over a link: one that comes late does what the client "
       "was "
       "told had not been done.",
       "acknowledged_once"},
      {"standstill-forgotten", "A node that stood still takes what waited in its sockets for new.",
       "acknowledged_once"},
      {"stop-forgets-reads", "A shard stops while somebody still waits until it is certain that nobody else leads.",
       "answered"},
      {"stale-view-before-commit",
       "Who is content with an old state is shown what is in the leader's memory, committed or not.",
       "stale_is_committed"},
  };
}

}  // namespace bv::sim
