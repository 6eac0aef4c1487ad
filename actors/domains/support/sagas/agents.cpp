// An agent who becomes available gets waiting cases. One who misses a deadline, is suspended or is erased gets no more:
// an absent agent's load is the lowest, so most new cases would go to them.

#include <bitvelocity/saga.hpp>

#include "actors/domains/identity/contracts/person.hpp"
#include "actors/domains/support/contracts/support_case.hpp"
#include "actors/domains/support/contracts/support_team.hpp"
#include "actors/domains/support/support.hpp"

namespace bv::support {
namespace {

constexpr const char* team_id = "main";

std::vector<call> offer_cases(const happened<team::cases_offered>& fact) {
  std::vector<call> calls;
  calls.reserve(fact.event.cases.size());
  for (const auto& case_id : fact.event.cases)
    calls.push_back(to<support_case::contract>(case_id, support_case::offer{fact.event.agent}));
  return calls;
}

std::optional<call> pause_late_agent(const happened<support_case::escalated>& fact) {
  if (fact.event.agent.empty()) return std::nullopt;
  return to<team::contract>(team_id, team::mark_unavailable{fact.event.agent});
}

call pause_suspended_agent(const happened<identity::person::suspended>& fact) {
  return to<team::contract>(team_id, team::mark_unavailable{std::string(fact.id)});
}

call remove_erased_agent(const happened<identity::person::erased>& fact) {
  return to<team::contract>(team_id, team::remove_agent{std::string(fact.id)});
}

}  // namespace

std::vector<reaction> agent_reactions() {
  return {
      react_to<team::contract, team::cases_offered>("offer-cases", offer_cases),
      react_to<support_case::contract, support_case::escalated>("pause-late-agent", pause_late_agent),
      react_to<identity::person::contract, identity::person::suspended>("pause-suspended-agent", pause_suspended_agent),
      react_to<identity::person::contract, identity::person::erased>("remove-erased-agent", remove_erased_agent)};
}

}  // namespace bv::support
