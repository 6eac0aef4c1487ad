// The support team: who is available, and how soon a case must be answered.

#include "actors/shop/support/contracts/support_team.hpp"

#include <bitvelocity/aggregate.hpp>

#include "actors/shop/support/rules/evolve.hpp"
#include "actors/shop/support/views/keys.hpp"
#include "actors/support_aggregates.hpp"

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

}  // namespace

decision<event> decide(const state& current, const set_availability& cmd, const context& ctx) {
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

decision<event> decide(const state& current, const mark_unavailable& cmd, const context&) {
  const auto* known = current.agents.find(cmd.agent);
  return known && known->available ? events{availability_set{{known->id, known->name, false}}} : events{};
}

decision<event> decide(const state& current, const remove_agent& cmd, const context&) {
  return current.agents.find(cmd.agent) ? events{agent_removed{cmd.agent}} : events{};
}

decision<event> decide(const state&, const set_deadline& cmd, const context&) {
  return events{deadline_set{cmd.answer_within_seconds}};
}

decision<event> decide(const state& current, const command& cmd, const context& ctx) {
  if (ctx.self.id() != "main") return unknown("team_unknown", "the support team's ID is main");
  return dispatch_command<contract>(current, cmd, ctx);
}

void evolve(state& current, const availability_set& evt) { current.agents.put(evt.agent); }
void evolve(state& current, const agent_removed& evt) { current.agents.erase(evt.agent); }
void evolve(state& current, const deadline_set& evt) { current.answer_within_seconds = evt.answer_within_seconds; }
void evolve(state&, const cases_offered&) {}

void evolve(state& current, const event& evt) { dispatch_event<contract>(current, evt); }

}  // namespace bv::support::team

bv::aggregate bv::support::make_support_team() { return make_aggregate<team::contract>(); }
