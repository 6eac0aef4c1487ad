// What must hold of support cases under any fault.

#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/system_invariant.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <map>

#include "actors/shop/support/contracts/support_case.hpp"
#include "actors/shop/support/sim/mutants.hpp"
#include "actors/support_simulation.hpp"

namespace bv::support {
namespace {

namespace cases = support_case;

struct one_agent_per_case {
  std::string agent;

  complaint on(const cases::event& evt) {
    if (const auto* assignment = std::get_if<cases::assigned>(&evt)) {
      if (!agent.empty()) return "the case is assigned to " + assignment->agent + " while " + agent + " has it";
      agent = assignment->agent;
    }
    if (const auto* message = std::get_if<cases::answered>(&evt); message && message->agent != agent)
      return message->agent + " answers a case that is assigned to '" + agent + "'";
    if (std::holds_alternative<cases::queued>(evt) || std::holds_alternative<cases::handed_over>(evt) ||
        std::holds_alternative<cases::closed>(evt))
      agent.clear();
    return std::nullopt;
  }
};

/// A run ends only after its sagas, and so after every deadline. By then each wait must be over or escalated.
struct waiting_cases_escalate {
  struct wait {
    bool escalated = false;
    timestamp due_at;
  };
  std::map<std::string, wait> waits;

  complaint on(const happened<cases::event>& fact) {
    const std::string id(fact.id);
    complaint found;
    std::visit(
        overloaded{[&](const cases::written&) { waits.try_emplace(id); },
                   [&](const cases::reopened&) { waits.try_emplace(id); },
                   [&](const cases::answered&) { waits.erase(id); }, [&](const cases::closed&) { waits.erase(id); },
                   [&](const cases::escalated&) {
                     if (!waits.contains(id)) found = "the case is escalated although nobody waits";
                     waits[id] = {.escalated = true};
                   },
                   [&](const cases::round_started& round) {
                     const auto earlier = waits[id].due_at;
                     if (earlier != timestamp{} && round.due_at > earlier) found = "the deadline is postponed";
                     waits[id] = {.due_at = round.due_at};
                   },
                   [](const auto&) {}},
        fact.event);
    return found;
  }

  [[nodiscard]] complaint at_end() const {
    for (const auto& [id, pending] : waits)
      if (!pending.escalated) return "the case " + id + " is neither answered, closed nor escalated";
    return std::nullopt;
  }
};

}  // namespace

std::shared_ptr<const sim::playbook> playbook() {
  auto book = sim::playbook_with(
      {make_invariant<cases::contract, one_agent_per_case>(
           "one_agent_per_case", "A support case has one agent at a time, and only that agent answers."),
       make_system_invariant<waiting_cases_escalate, cases::contract>(
           "waiting_cases_escalate",
           "A support case that is not answered or closed is escalated, and no hand-over postpones its deadline.")});
  book->mutants = mutants;
  book->scenarios = scenarios();
  return book;
}

}  // namespace bv::support
