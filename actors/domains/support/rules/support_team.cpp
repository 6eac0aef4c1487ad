// The support team: who is available, and how soon a case must be answered.

#include "actors/domains/support/contracts/support_team.hpp"

#include <bitvelocity/aggregate.hpp>

#include "actors/domains/support/rules/evolve.hpp"
#include "actors/domains/support_aggregates.hpp"

namespace bv::support::team {
namespace {

using events = std::vector<event>;

constexpr std::size_t agents_max = 100;

decision<event> handle(const state& current, const set_availability& cmd, const context& ctx) {
  const agent changed{std::string(ctx.principal), cmd.name, cmd.available};
  const auto* known = current.agents.find(changed.id);
  if (!known && current.agents.size() >= agents_max)
    return rejected("team_full", "the team has " + std::to_string(agents_max) + " agents; remove one first");
  return known && *known == changed ? events{} : events{availability_set{changed}};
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
                        [&](const deadline_set& fact) { current.answer_within_seconds = fact.answer_within_seconds; }},
             evt);
}

}  // namespace bv::support::team

bv::aggregate bv::support::make_support_team() { return make_aggregate<team::contract>(); }
