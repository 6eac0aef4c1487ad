#include <bitvelocity/simulation/playbook.hpp>

#include "actors/chat/sim/invariants.hpp"
#include "actors/chat_simulation.hpp"

namespace bv::chat {

std::shared_ptr<const sim::playbook> playbook() {
  auto book = sim::playbook_with(make_invariants());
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
