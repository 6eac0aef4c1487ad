#include "actors/shared/fraud/sim/mutants.hpp"

namespace bv::fraud {

std::vector<sim::mutant> mutants() {
  return {
      {"rejected-payment-proceeds",
       "A payment that is held for a fraud review proceeds whatever its outcome.",
       "fraud_verdicts_hold",
       {"fraud_reviews"}},
  };
}

}  // namespace bv::fraud
