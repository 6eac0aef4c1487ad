#include "actors/shop/analytics/sim/mutants.hpp"

namespace bv::analytics {

std::vector<sim::mutant> mutants() {
  return {
      {"window-slot-not-cleared",
       "A pane inherits the samples of the expired pane whose slot it takes.",
       "live_sales_match",
       {"live_sales"}},
      {"funnel-counts-items", "Each item that is added counts as a new cart.", "live_sales_match", {"live_sales"}},
  };
}

}  // namespace bv::analytics
