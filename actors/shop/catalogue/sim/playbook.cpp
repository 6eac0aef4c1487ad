#include <bitvelocity/simulation/playbook.hpp>

#include "actors/catalogue_simulation.hpp"
#include "actors/shop/catalogue/sim/import_whole.hpp"

namespace bv::catalogue {

std::shared_ptr<const sim::playbook> playbook() {
  sim::playbook all;
  all.invariants = {import_whole()};
  all.scenarios = scenarios();
  return std::make_shared<const sim::playbook>(std::move(all));
}

}  // namespace bv::catalogue
