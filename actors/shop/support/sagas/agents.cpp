// An agent who becomes available gets waiting cases. One who misses a deadline gets no more: an absent agent's load is
// the lowest, so most new cases would go to them. One who can no longer answer is removed from the team.

#include <algorithm>
#include <bitvelocity/saga.hpp>
#include <bitvelocity/toolkit/accounts.hpp>

#include "actors/shop/support/contracts/support_case.hpp"
#include "actors/shop/support/contracts/support_team.hpp"
#include "actors/shop/support/support.hpp"

namespace bv::support {
namespace {

namespace person = identity::person;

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

template <class Event>
call remove_from_team(const happened<Event>& fact) {
  return to<team::contract>(team_id, team::remove_agent{std::string(fact.id)});
}

std::optional<call> remove_former_staff(const happened<person::roles_set>& fact) {
  const auto can_answer = [](const std::string& role) { return role == "staff" || role == "admin"; };
  if (std::ranges::any_of(fact.event.roles, can_answer)) return std::nullopt;
  return remove_from_team(fact);
}

}  // namespace

std::vector<reaction> agent_reactions() {
  return {react_to<team::contract, team::cases_offered>("offer-cases", offer_cases),
          react_to<support_case::contract, support_case::escalated>("pause-late-agent", pause_late_agent),
          react_to<person::contract, person::suspended>("remove-suspended-agent", remove_from_team<person::suspended>),
          react_to<person::contract, person::roles_set>("remove-former-staff", remove_former_staff),
          react_to<person::contract, person::erased>("remove-erased-agent", remove_from_team<person::erased>)};
}

}  // namespace bv::support
