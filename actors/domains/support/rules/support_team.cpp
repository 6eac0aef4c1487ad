// The support team: who is available, and how soon a case must be answered.

#include "actors/domains/support/contracts/support_team.hpp"

#include <bitvelocity/aggregate.hpp>

#include "actors/domains/support/rules/evolve.hpp"
#include "actors/domains/support/views/keys.hpp"
#include "actors/domains/support_aggregates.hpp"

namespace bv::support::team {
namespace {

using events = std::vector<event>;

constexpr std::size_t agents_max = 100;
/// So that the first agent of the day does not get the whole queue.
constexpr std::size_t offered_cases_max = 10;

std::vector<std::string> first_waiting_cases(const context& ctx) {
  std::vector<std::string> cases;
  while (cases.size() < offered_cases_max) {
    const auto row =
        lookup<bv_support_view::waiting_link>(ctx, view_name, waiting_key(cases.empty() ? "" : cases.back()));
    if (!row || row->next.empty()) break;
    cases.push_back(row->next);
  }
  return cases;
}

decision<event> handle(const state& current, const set_availability& cmd, const context& ctx) {
  const agent changed{std::string(ctx.principal), cmd.name, cmd.available};
  const auto* known = current.agents.find(changed.id);
  if (!known && current.agents.size() >= agents_max)
    return rejected("team_full", "the team has " + std::to_string(agents_max) + " agents; remove one first");
  if (known && *known == changed) return events{};
  events decided{availability_set{changed}};
  if (changed.available && !(known && known->available))
    if (auto cases = first_waiting_cases(ctx); !cases.empty())
      decided.emplace_back(cases_offered{changed.id, std::move(cases)});
  return decided;
}

decision<event> handle(const state& current, const mark_unavailable& cmd, const context&) {
  const auto* known = current.agents.find(cmd.agent);
  return known && known->available ? events{availability_set{{known->id, known->name, false}}} : events{};
}

decision<event> handle(const state& current, const remove_agent& cmd, const context&) {
  return current.agents.find(cmd.agent) ? events{agent_removed{cmd.agent}} : events{};
}

decision<event> handle(const state&, const set_deadline& cmd, const context&) {
  return events{deadline_set{cmd.answer_within_seconds}};
}

}  // namespace

decision<event> decide(const state& current, const command& cmd, const context& ctx) {
  if (ctx.self.id() != "main") return unknown("team_unknown", "the support team's ID is main");
  return std::visit([&](const auto& alternative) { return handle(current, alternative, ctx); }, cmd);
}

void evolve(state& current, const event& evt) {
  std::visit(overloaded{[&](const availability_set& fact) { current.agents.put(fact.agent); },
                        [&](const agent_removed& fact) { current.agents.erase(fact.agent); },
                        [&](const deadline_set& fact) { current.answer_within_seconds = fact.answer_within_seconds; },
                        [](const cases_offered&) {}},
             evt);
}

}  // namespace bv::support::team

bv::aggregate bv::support::make_support_team() { return make_aggregate<team::contract>(); }
