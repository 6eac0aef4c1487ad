#include "actors/shop/recommendations/sim/mutants.hpp"

namespace bv::recommendations {

std::vector<sim::mutant> mutants() {
  return {
      {"recommendations-count-cancelled-order",
       "A paid order still counts after it is cancelled or refunded.",
       "recommendations_match_orders",
       {"recommendations_forget"}},
      {"recommendations-keep-erased-customer",
       "The index in memory keeps the orders of an erased customer.",
       "recommendations_match_orders",
       {"recommendations_forget"}},
  };
}

}  // namespace bv::recommendations
