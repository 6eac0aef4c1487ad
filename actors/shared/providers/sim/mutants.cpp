#include "actors/shared/providers/sim/mutants.hpp"

namespace bv::providers {

std::vector<sim::mutant> mutants() {
  return {
      {"wallet-refund-paid-early",
       "A refund to a wallet is paid and announced while the shop's account lacks the money.",
       "paid_after_moved",
       {"refund_after_settlement"}},
      {"top-up-chargeback-ignored",
       "The wallet keeps a top-up that the provider has taken back.",
       "expected",
       {"top_up_charged_back"}},
  };
}

}  // namespace bv::providers
