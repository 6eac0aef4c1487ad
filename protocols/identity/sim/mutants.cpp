#include "protocols/identity/sim/mutants.hpp"

namespace bv::identity {

std::vector<sim::mutant> mutants() {
  return {
      {"used-refresh-token-rotates", "A used refresh token can be rotated again.", "one_successor", {"refresh_race"}}};
}

}  // namespace bv::identity
