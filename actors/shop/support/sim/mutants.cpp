#include "actors/shop/support/sim/mutants.hpp"

namespace bv::support {

std::vector<sim::mutant> mutants() {
  return {{"support-takes-assigned-case",
           "An agent can take a support case that another agent has.",
           "one_agent_per_case",
           {"support_rush"}},
          {"support-never-escalates-assigned-case",
           "A support case that has an agent is not escalated at its deadline.",
           "waiting_cases_escalate",
           {"support_outage"}}};
}

}  // namespace bv::support
