#include <bitvelocity/invariant.hpp>
#include <utility>

#include "sim/plan/public_playbook.hpp"

namespace bv {

std::shared_ptr<const sim::playbook> holding(std::vector<invariant> all, std::vector<service_double> doubles) {
  auto playbook = sim::playbook_with(std::move(all));
  for (auto& entry : doubles) playbook->service_doubles[entry.service] = std::move(entry.respond);
  return playbook;
}

}  // namespace bv
