// It needs causal order: a goal counts only after the exposure, and every node must fill a run with the same users.
//
//   e/<experiment>/         the latest run
//   e/<experiment>/<rank>   an earlier run, the newest first
//   w/<user>                the windows in which the user can still reach a goal
//   o/<order>               the participant who placed an unpaid order
//   running                 the number of running experiments
#include "actors/shared/experiments/views/read_model.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <chrono>

#include "actors/shared/experiments/contracts/assignment.hpp"
#include "actors/shared/experiments/contracts/participant.hpp"
#include "actors/shared/experiments/rules/statistics.hpp"
#include "actors/shop/commerce/contracts/order.hpp"

namespace bv::experiments {
namespace {

std::string windows_key(std::string_view user) { return join_key({"w", user}); }
std::string buyer_key(std::string_view order_id) { return join_key({"o", order_id}); }

bool is_current(const results::run& run, std::uint32_t number) {
  return run.number == number && run.stopped_at == timestamp{};
}

result<void> record_start(rows& all, std::string_view id, const experiment::started& evt, timestamp at) {
  const auto key = latest_run_key(id);
  BV_ASSIGN(const auto earlier, all.find<results::run>(key));
  if (earlier) all.put(key + sortable(~std::uint64_t{earlier->number}), *earlier);
  results::run run{.experiment = std::string(id), .number = evt.run, .plan = evt.plan, .started_at = at};
  for (const auto& arm : evt.plan.arms) run.arms.push_back({.variant = arm.variant});
  all.put(key, run);
  BV_ASSIGN(const auto running, all.get<results::running>(running_key));
  all.put(running_key, results::running{running.count + 1});
  return {};
}

result<void> record_run(rows& all, const happened<experiment::event>& fact) {
  if (const auto* evt = std::get_if<experiment::started>(&fact.event)) return record_start(all, fact.id, *evt, fact.at);
  BV_ASSIGN(auto run, all.get<results::run>(latest_run_key(fact.id)));
  if (const auto* evt = std::get_if<experiment::widened>(&fact.event)) {
    run.plan.share_percent = evt->share_percent;
  } else {
    run.stopped_at = fact.at;
    BV_ASSIGN(const auto running, all.get<results::running>(running_key));
    if (running.count > 1)
      all.put(running_key, results::running{running.count - 1});
    else
      all.remove(running_key);
  }
  all.put(latest_run_key(fact.id), run);
  return {};
}

result<void> record_exposure(rows& all, const happened<participant::exposed>& fact) {
  const auto& evt = fact.event;
  BV_ASSIGN(auto run, all.get<results::run>(latest_run_key(evt.experiment)));
  const auto arm = std::ranges::find(run.arms, evt.variant, &results::arm::variant);
  if (!is_current(run, evt.run) || is_full(run) || arm == run.arms.end()) return {};
  const auto until = fact.at + std::chrono::seconds{run.plan.window_seconds};
  ++arm->participants;
  run.windows_end_at = std::max(run.windows_end_at, until);
  all.put(latest_run_key(evt.experiment), run);
  BV_ASSIGN(auto windows, all.get<results::windows>(windows_key(fact.id)));
  std::erase_if(windows.open, [&](const results::window& window) {
    return window.experiment == evt.experiment || window.until <= fact.at;
  });
  windows.open.push_back(
      {evt.experiment, evt.run, static_cast<std::uint32_t>(arm - run.arms.begin()), run.plan.goal, until});
  all.put(windows_key(fact.id), windows);
  return {};
}

/// Closes the user's windows for the goal, in one experiment or in all. So a participant converts at most once.
result<void> record_goal(rows& all, std::string_view user, experiment::goal goal, timestamp at,
                         std::string_view only_experiment = {}) {
  BV_ASSIGN(const auto windows, all.get<results::windows>(windows_key(user)));
  results::windows rest;
  for (const auto& window : windows.open) {
    if (window.goal != goal || (!only_experiment.empty() && window.experiment != only_experiment)) {
      rest.open.push_back(window);
      continue;
    }
    BV_ASSIGN(auto run, all.get<results::run>(latest_run_key(window.experiment)));
    if (!is_current(run, window.run) || (at >= window.until && !mutated("experiment-late-goal-counted"))) continue;
    ++run.arms.at(window.arm).conversions;
    all.put(latest_run_key(window.experiment), run);
  }
  if (rest.open.size() == windows.open.size()) return {};
  if (rest.open.empty())
    all.remove(windows_key(user));
  else
    all.put(windows_key(user), rest);
  return {};
}

result<void> record_report(rows& all, const happened<participant::goal_reported>& fact) {
  return record_goal(all, fact.id, experiment::goal::reported, fact.at, fact.event.experiment);
}

/// The event `paid` does not name the customer.
result<void> record_order(rows& all, const happened<commerce::order::placed>& fact) {
  BV_ASSIGN(const auto windows, all.get<results::windows>(windows_key(fact.event.customer)));
  if (std::ranges::count(windows.open, experiment::goal::purchase, &results::window::goal) > 0)
    all.put(buyer_key(fact.id), results::buyer{fact.event.customer});
  return {};
}

result<void> record_payment(rows& all, const happened<commerce::order::paid>& fact) {
  BV_ASSIGN(const auto buyer, all.find<results::buyer>(buyer_key(fact.id)));
  if (!buyer) return {};
  all.remove(buyer_key(fact.id));
  return record_goal(all, buyer->user, experiment::goal::purchase, fact.at);
}

result<void> record_cancellation(rows& all, const happened<commerce::order::cancelled>& fact) {
  BV_ASSIGN(const auto buyer, all.find<results::buyer>(buyer_key(fact.id)));
  if (buyer) all.remove(buyer_key(fact.id));
  return {};
}

result<void> record_like(rows& all, const happened<json_text>& fact) {
  BV_ASSIGN(const auto like, fact.event.try_as<results::like>());
  return like.liked ? record_goal(all, fact.id, experiment::goal::feed_like, fact.at) : result<void>{};
}

result<void> record_comment(rows& all, const happened<json_text>& fact) {
  return record_goal(all, fact.id, experiment::goal::feed_comment, fact.at);
}

result<results::runs> list_runs(const results::list_bv_experiments& query, const table& all) {
  results::runs page;
  BV_ASSIGN(page.next_cursor, all.page("e/", query.cursor, query.limit, page.items));
  for (auto& run : page.items) evaluate(run, all.now());
  return page;
}

result<results::assignment> get_assignment(const results::get_bv_assignment& query, const table& all) {
  BV_ASSIGN(const auto run, all.find<results::run>(latest_run_key(query.experiment)));
  return results::assignment{run ? assign(*run, all.principal()) : std::nullopt};
}

}  // namespace

domain_view read_model() {
  // The feed depends on this domain, so its events are followed by name.
  return view(std::string(view_name), revision{1})
      .on<experiment::contract>(record_run)
      .on<participant::contract, participant::exposed>(record_exposure)
      .on<participant::contract, participant::goal_reported>(record_report)
      .on<commerce::order::contract, commerce::order::placed>(record_order)
      .on<commerce::order::contract, commerce::order::paid>(record_payment)
      .on<commerce::order::contract, commerce::order::cancelled>(record_cancellation)
      .on("bv_feed_user.likeSet", record_like)
      .on("bv_feed_user.commented", record_comment)
      .query<list_runs>()
      .query<get_assignment>();
}

}  // namespace bv::experiments
