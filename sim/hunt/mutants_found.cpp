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
  };
}

}  // namespace bv::sim
