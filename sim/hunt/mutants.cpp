// Each bug is one that a careful engineer could write and a reviewer could miss, and each needs something
// to go wrong at a bad moment: a crash, a retry, a duplicate, a race, a slow disk, a long wait.
#include "sim/hunt/mutants.hpp"

#include <algorithm>
#include <iterator>

#include "base/assert.hpp"
#include "sim/hunt/mutant_areas.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/primary_service.hpp"

namespace bv::sim {

std::vector<mutant> all_mutants(const domain_list& hosted) {
  std::vector<mutant> all;
  for (const auto part : {journal_mutants, entity_mutants, time_mutants, follower_mutants, replica_mutants,
                          leader_mutants, feed_mutants, mistake_mutants, region_mutants, saga_mutants})
    std::ranges::move(part(), std::back_inserter(all));
  if (const auto* service = primary_service_of(hosted)) std::ranges::move(service->mutants(), std::back_inserter(all));
  std::ranges::move(found_mutants(), std::back_inserter(all));
  for (const auto* book : playbooks_of(hosted)) {
    for (const auto& hint : book->mutant_hints) {
      const auto meant = std::ranges::find(all, hint.mutant, &mutant::name);
      BV_ASSERT(meant != all.end(), "a domain hints at a mutant that there is not");
      std::ranges::copy(hint.scenarios, std::back_inserter(meant->scenarios));
    }
    if (book->mutants != nullptr) std::ranges::move(book->mutants(), std::back_inserter(all));
  }
  return all;
}

}  // namespace bv::sim
