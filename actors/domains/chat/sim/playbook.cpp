#include "actors/domains/chat/sim/invariants.hpp"
#include "actors/domains/chat_simulation.hpp"
#include "sim/plan/public_playbook.hpp"

namespace bv::chat {

std::shared_ptr<const sim::playbook> playbook() {
  auto book = sim::playbook_with(make_invariants());
  book->mutants = mutants;
  book->scenarios = scenarios();
  return book;
}

}  // namespace bv::chat
