#include <bitvelocity/simulation/checker.hpp>
#include <bitvelocity/simulation/playbook.hpp>

#include "actors/chat/sim/invariants.hpp"
#include "actors/chat_simulation.hpp"

namespace bv::chat {

std::shared_ptr<const sim::playbook> playbook() {
  auto book = sim::playbook_with(make_invariants());
  const auto members = sim::playbook_with({make_members_invariant(false), make_members_invariant(true)});
  book->invariants.push_back({members->invariants.front().about, [members](const sim::plan& checked) {
                                return members->invariants[checked.where.has_regions() ? 1 : 0].make(checked);
                              }});
  book->mutants = mutants;
  book->scenarios = scenarios();
  book->workloads.push_back({1, R"(
[[crowd]]
type = "bv_room"
users = { min = 2, max = 4 }
entities = [1, 2, 3]
think = ["0s..50ms", "0s..500ms"]

[[crowd]]
type = "bv_chat_user"
users = { min = 2, max = 4 }
entities = [1, 2, 3]
think = ["0s..50ms", "0s..500ms"]
)"});
  return book;
}

}  // namespace bv::chat
