// What the simulator found: real once, mended, and kept here.
#include "sim/hunt/mutant_areas.hpp"

namespace bv::sim {

std::vector<mutant> found_mutants() {
  return {
      {"late-authorization-holds",
       "An authorization that comes to the processor after its reversal holds the money for ever.", "money_conserved"},
      {"wake-up-put-off-too-far",
       "A wake-up that finds its entity on disk, and comes too early, is put off beyond the shard's next look.",
       "awaited"},
      {"processor-given-up-early", "A processor that never answers is given up before the saga's deadline.",
       "expected"},
      {"step-asked-from-the-start",
       "Each go at a step asks everybody again, so that a full shard always turns one of them away.", "sagas_end"},
      {"debts-of-an-earlier-lead",
       "A node that leads again waits for what it could not hand over when it led before, though another has done it "
       "meanwhile.",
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
      {"lead-notice-sent-once", "The preferred leader announces only once per connection that it can lead.", "settles"},
      {"forgotten-leader-ignored",
       "A joining node that replays old memberships ignores its leader's frames and keeps the connection.", "settles"},
      {"refused-batch-replaced", "The next batch takes the log index of a batch that the group refused.", "log_sound"},
      {"same-instant-timer-lost", "A timer that is still due after its command is not armed again.", "timers_fire"},
      // Bugs of the simulator itself.
      {"response-outlives-process", "A service's response is delivered to a process that has crashed.", "crashes"},
      {"paused-requests-overtaken", "When a pause ends early, new requests overtake those that have waited.",
       "acknowledged_once"},
      {"disks-read-while-busy", "The disks are checked before all nodes have the latest commit.", "log_sound"},
  };
}

}  // namespace bv::sim
