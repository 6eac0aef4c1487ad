#include "sim/plan/playbook.hpp"

#include "actors/domains/catalogue/sim/import_whole.hpp"
#include "actors/domains/catalogue_simulation.hpp"

namespace bv::catalogue {

std::shared_ptr<const sim::playbook> playbook() {
  sim::playbook all;
  all.invariants = {import_whole()};
  all.scenarios = scenarios();
  return std::make_shared<const sim::playbook>(std::move(all));
}

}  // namespace bv::catalogue
