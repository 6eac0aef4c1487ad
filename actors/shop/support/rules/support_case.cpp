// A support case. The state has no messages, so its size does not depend on the length of the conversation.
//
// Whenever the customer starts to wait for an answer, the case starts a round. The saga's commands name their round and
// have no effect after it has ended, so a late command cannot undo what an agent has done in the meantime.

#include "actors/shop/support/contracts/support_case.hpp"

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>
#include <limits>

#include "actors/shop/support/rules/evolve.hpp"
#include "actors/shop/support/views/keys.hpp"
#include "actors/support_aggregates.hpp"

namespace bv::support::support_case {
namespace {

using bv_support_view::agent_load;
using events = std::vector<event>;

constexpr std::uint32_t customer_messages_max = 500;
constexpr std::uint32_t reopenings_max = 20;

bool has_round(const state& current) { return current.due_at != timestamp{}; }
bool is_in_round(const state& current, std::uint32_t round) { return has_round(current) && current.round == round; }

/// A round that replaces another keeps its deadline, so hand-overs cannot delay an escalation.
round_started next_round(const state& current, const context& ctx) {
  const auto due_at =
      has_round(current) ? current.due_at : ctx.now + std::chrono::seconds{current_team(ctx).answer_within_seconds};
  return {std::string(ctx.self.id()), current.round + 1, ctx.now, due_at, {}, {}};
}

events ending_round(const state& current, events decided) {
  if (has_round(current)) decided.emplace_back(round_ended{current.round});
  return decided;
}

/// Empty if no agent is available. Among equals, the one who joined the team first.
std::string least_loaded_agent(const context& ctx, std::string_view except_agent) {
  std::string chosen;
  auto chosen_load = std::numeric_limits<std::uint32_t>::max();
  const auto team = current_team(ctx);
  for (const auto& agent : team.agents) {
    if (!agent.available || agent.id == except_agent) continue;
    const auto load = lookup<agent_load>(ctx, view_name, load_key(agent.id)).value_or(agent_load{}).cases;
    if (load >= chosen_load) continue;
    chosen = agent.id;
    chosen_load = load;
  }
  return chosen;
}

auto reject_closed() { return rejected("case_closed", "the case is closed; reopen it first"); }

void move_to(state& current, status next, std::string agent = {}) {
  current.status = next;
  current.agent = std::move(agent);
}

void end_wait(state& current, timestamp at) {
  current.waiting_since = {};
  current.escalated = false;
  current.updated_at = at;
}

}  // namespace

// --- The customer ---

decision<event> decide(const state& current, const open& cmd, const context& ctx) {
  if (current.status != status::unopened) return events{};
  return events{
      opened{std::string(ctx.self.id()), cmd.customer, cmd.subject, cmd.order_id, cmd.email, cmd.language, ctx.now},
      written{cmd.text, ctx.now}, next_round(current, ctx)};
}

decision<event> decide(const state& current, const write_message& cmd, const context& ctx) {
  if (!is_same_user(ctx, ctx.principal, current.customer))
    return forbidden("case_not_yours", "only the customer can write as the customer; agents use answer");
  if (current.status == status::closed) return reject_closed();
  if (current.customer_messages >= customer_messages_max)
    return rejected("case_full",
                    "you can write " + std::to_string(customer_messages_max) + " messages in a case; open a new one");
  events decided{written{cmd.text, ctx.now}};
  if (current.status == status::assigned && lookup<team::agent>(ctx, view_name, former_agent_key(current.agent)))
    decided.emplace_back(queued{});
  if (current.waiting_since == timestamp{}) decided.emplace_back(next_round(current, ctx));
  return decided;
}

decision<event> decide(const state& current, const close&, const context& ctx) {
  return current.status == status::closed ? events{} : ending_round(current, {closed{ctx.now}});
}

decision<event> decide(const state& current, const reopen&, const context& ctx) {
  if (current.status != status::closed) return events{};
  if (current.reopenings >= reopenings_max)
    return rejected("case_full", "a case can be reopened " + std::to_string(reopenings_max) + " times; open a new one");
  return events{reopened{ctx.now}, next_round(current, ctx)};
}

// --- Agents ---

decision<event> decide(const state& current, const take&, const context& ctx) {
  if (current.status == status::closed) return reject_closed();
  if (current.status != status::assigned || mutated("support-takes-assigned-case"))
    return events{assigned{std::string(ctx.principal)}};
  if (current.agent != ctx.principal) return rejected("case_taken", "another agent has this case");
  return events{};
}

decision<event> decide(const state& current, const answer& cmd, const context& ctx) {
  BV_ASSIGN(auto decided, decide(current, take{}, ctx));
  // The read model may not have had the account when the case was opened.
  if (current.email.empty())
    if (auto email = account_email(ctx, current.customer); !email.empty())
      decided.emplace_back(email_found{std::move(email)});
  decided.emplace_back(answered{std::string(ctx.principal), cmd.text, ctx.now});
  return ending_round(current, std::move(decided));
}

/// Any agent can hand over any case, also to themselves: its agent may be absent.
decision<event> decide(const state& current, const hand_over& cmd, const context& ctx) {
  if (current.status == status::closed) return reject_closed();
  if (!cmd.agent.empty() && cmd.agent != ctx.principal && !current_team(ctx).agents.find(cmd.agent))
    return unknown("agent_unknown", "the support team has no such agent", "agent");
  auto round = next_round(current, ctx);
  round.to_agent = cmd.agent;
  round.except_agent = current.agent;
  auto decided = ending_round(current, {handed_over{std::string(ctx.principal), cmd.agent, cmd.note, true}});
  decided.emplace_back(std::move(round));
  return decided;
}

// --- The saga and the team ---

decision<event> decide(const state& current, const enqueue& cmd, const context&) {
  return is_in_round(current, cmd.round) && current.status == status::pending ? events{queued{}} : events{};
}

decision<event> decide(const state& current, const assign& cmd, const context& ctx) {
  if (!is_in_round(current, cmd.round) || current.status != status::waiting) return events{};
  const auto agent = cmd.to_agent.empty() ? least_loaded_agent(ctx, cmd.except_agent) : cmd.to_agent;
  // A rejection makes the runtime decide again with a current read model, which may have an available agent.
  if (agent.empty()) return rejected("no_agent_available", "no agent is available");
  return events{assigned{agent}};
}

decision<event> decide(const state& current, const escalate& cmd, const context& ctx) {
  if (!is_in_round(current, cmd.round)) return events{};
  if (current.status == status::assigned && mutated("support-never-escalates-assigned-case")) return events{};
  const escalated escalation{current.agent, ctx.now};
  return current.status == status::waiting ? events{escalation} : events{queued{}, escalation};
}

decision<event> decide(const state& current, const offer& cmd, const context&) {
  return current.status == status::waiting ? events{assigned{cmd.agent}} : events{};
}

// --- Events ---

void evolve(state& current, const opened& evt) {
  current = {evt.id, evt.customer, evt.subject, evt.order_id, evt.email, evt.language, status::pending};
  current.opened_at = evt.at;
}
void evolve(state& current, const written& evt) {
  ++current.customer_messages;
  current.updated_at = evt.at;
}
void evolve(state& current, const answered& evt) { end_wait(current, evt.at); }
void evolve(state& current, const email_found& evt) { current.email = evt.email; }
void evolve(state& current, const queued&) { move_to(current, status::waiting); }
void evolve(state& current, const assigned& evt) { move_to(current, status::assigned, evt.agent); }
void evolve(state& current, const handed_over&) { move_to(current, status::pending); }
void evolve(state& current, const escalated& evt) {
  current.updated_at = evt.at;
  current.escalated = true;
  current.due_at = {};
}
void evolve(state& current, const closed& evt) {
  move_to(current, status::closed);
  end_wait(current, evt.at);
}
void evolve(state& current, const reopened& evt) {
  move_to(current, status::pending);
  ++current.reopenings;
  current.updated_at = evt.at;
}
void evolve(state& current, const round_started& evt) {
  current.round = evt.round;
  current.due_at = evt.due_at;
  if (current.waiting_since == timestamp{}) current.waiting_since = evt.at;
}
void evolve(state& current, const round_ended&) { current.due_at = {}; }

// --- Any command or event ---

decision<event> decide(const state& current, const command& cmd, const context& ctx) {
  if (current.status == status::unopened && !std::holds_alternative<open>(cmd))
    return unknown("case_unknown", "there is no such case");
  return dispatch_command<contract>(current, cmd, ctx);
}

void evolve(state& current, const event& evt) { dispatch_event<contract>(current, evt); }

}  // namespace bv::support::support_case

bv::aggregate bv::support::make_support_case() { return make_aggregate<support_case::contract>(); }
