#include <bitvelocity/simulation/playbook.hpp>

#include "actors/providers_simulation.hpp"
#include "actors/shared/providers/sim/mutants.hpp"
#include "actors/shared/providers/sim/wallet_book.hpp"

namespace bv::providers {

std::shared_ptr<const sim::playbook> playbook() {
  sim::playbook all;
  all.open_book = open_wallet_book;
  all.invariants = {paid_after_moved()};
  all.mutants = mutants;
  all.scenarios = scenarios();
  return std::make_shared<const sim::playbook>(std::move(all));
}

}  // namespace bv::providers
