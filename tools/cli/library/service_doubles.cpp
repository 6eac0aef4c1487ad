#include <bitvelocity/invariant.hpp>
#include <utility>

#include "sim/plan/playbook.hpp"

namespace bv {

std::shared_ptr<const sim::playbook> holding(std::vector<invariant> all, std::vector<service_double> doubles) {
  // The playbook is new, so nobody else sees it change.
  auto playbook = std::const_pointer_cast<sim::playbook>(holding(std::move(all)));
  for (auto& entry : doubles) playbook->service_doubles[entry.service] = std::move(entry.respond);
  return playbook;
}

}  // namespace bv
