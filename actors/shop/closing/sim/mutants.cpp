#include "actors/shop/closing/sim/mutants.hpp"

namespace bv::closing {

std::vector<sim::mutant> mutants() {
  return {{"missed-days-skipped",
           "After an outage, the end-of-day job closes only the latest day.",
           "days_close_once",
           {"day_end_outage"}},
          {"day-closed-by-each-run",
           "Two runs of the end-of-day job that overlap both close the day.",
           "days_close_once",
           {"day_end_outage"}},
          {"day-begins-in-new-zone",
           "After a change of the time zone, a day does not begin where the previous one ended.",
           "days_close_once",
           {"day_end_outage"}}};
}

}  // namespace bv::closing
