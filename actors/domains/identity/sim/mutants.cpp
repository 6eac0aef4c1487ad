#include "actors/domains/identity/sim/mutants.hpp"

namespace bv::identity {

std::vector<sim::mutant> mutants() {
  return {{"used-refresh-token-rotates",
           "A refresh token that was used gets another successor.",
           "one_successor",
           {"refresh_race"}}};
}

}  // namespace bv::identity
