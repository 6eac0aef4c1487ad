#include "sim/explore/planner.hpp"

#include <algorithm>
#include <utility>

#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/draw.hpp"

namespace bv::sim::explorer {
namespace {

/// The corpus starts with new plans only.
constexpr std::uint64_t first_draws = 16;
/// Only a new plan has another topology and workload, so a bad model must not be able to prevent new plans.
constexpr double draw_share_min = 0.5;
constexpr std::size_t rated_candidates = 5;
constexpr double large_share = 0.25;
/// What a large plan counts as until its run has ended, so that parallel jobs do not all start one.
constexpr double large_cost_expected = 0.3;

}  // namespace

result<strategy> strategy_named(std::string_view name) {
  const auto found = std::ranges::find(strategy_names, name);
  if (found != strategy_names.end()) return static_cast<strategy>(found - strategy_names.begin());
  return failure(error_kind::invalid, "bad_strategy",
                 "--strategy must be storms, random, corpus, bandit or rl, not \"" + std::string(name) + "\"");
}

result<planner> planner::create(strategy method, const domain_list& hosted, const std::vector<std::string>& domains,
                                const std::optional<scenario>& workload, const std::vector<domain_list>& subsets) {
  planner made;
  made.method_ = method;
  made.hosted_ = hosted;
  if (method != strategy::storms) {
    BV_ASSIGN(made.plans_, search_space::create(hosted, domains, workload, subsets));
    if (method != strategy::rl) made.small_.emplace(*made.plans_, method != strategy::random);
    return made;
  }
  std::vector<std::string_view> storm_names;
  for (const auto* book : playbooks_of(hosted)) std::ranges::copy(book->storms, std::back_inserter(storm_names));
  for (const auto& shipped : shipped_scenarios(hosted)) {
    if (std::ranges::count(storm_names, shipped.name) == 0) continue;
    BV_ASSIGN(auto storm, read_scenario(shipped.text, std::string(shipped.file), hosted));
    made.storms_.push_back(std::move(storm));
  }
  if (!made.storms_.empty() && domains.empty() && !workload) return made;
  return failure(error_kind::invalid, "bad_strategy",
                 "the strategy storms runs built-in scenarios; choose another one for other workloads");
}

trial planner::draw_rated(const search_model& model, std::size_t arm, runtime::random_source& random) const {
  const auto* const workload = small_ ? small_->recent_workload() : nullptr;
  std::vector<plan> candidates(rated_candidates);
  for (auto& candidate : candidates) {
    const auto seed = draw_plan_seed(random);
    candidate = arm == policy_arm ? plans_->draw_for_policy(seed, workload) : plans_->draw(seed, workload);
  }
  trial chosen{.what = model.rater.choose(std::move(candidates), random), .arm = arm, .guided = arm == policy_arm};
  chosen.traits = traits_of(chosen.what);
  return chosen;
}

trial planner::next(search_model& model, runtime::random_source& random) {
  const auto large_cost = large_cost_ + large_cost_expected;
  if (small_ && large_cost > large_share * (large_cost + small_cost_)) return small_->next(model, random);
  large_cost_ = large_cost;
  return next_large(model, random);
}

void planner::learn(const trial& chosen, const trial_result& outcome, const std::vector<sighting>& firsts,
                    search_model& model, runtime::random_source& random) {
  if (!chosen.is_small) {
    large_cost_ += outcome.cost - large_cost_expected;
    return;
  }
  small_cost_ += outcome.cost;
  small_->learn(chosen, outcome, firsts, model, random);
}

trial planner::next_large(search_model& model, runtime::random_source& random) {
  const auto* const workload = small_ ? small_->recent_workload() : nullptr;
  const auto seed = draw_plan_seed(random);
  if (!plans_) return {.what = sim::draw(storms_[storms_run_++ % storms_.size()], seed), .observed = false};
  if (method_ == strategy::rl) return {.what = plans_->draw_for_policy(seed, workload), .guided = true};
  // Everything is novel at first, which says nothing about an arm.
  if (method_ == strategy::random || model.runs < first_draws) return {.what = plans_->draw(seed, workload)};

  const bool learns = method_ == strategy::bandit;
  std::size_t arm = learns && random.below(2) == 0 ? policy_arm : draw_arm;
  if (random.fraction() >= draw_share_min) arm = learns ? model.changes.choose(random) : random.below(policy_arm);
  const auto branch = arm >= draw_arm ? std::nullopt : model.plans.pick(model.covered, hosted_, random);
  if (!branch)
    return learns ? draw_rated(model, std::max(arm, draw_arm), random) : trial{.what = plans_->draw(seed, workload)};
  trial chosen{.what = plans_->mutate(*branch->parent, static_cast<plan_change>(arm), branch->moment, seed)};
  if (learns) chosen.arm = arm;
  return chosen;
}

}  // namespace bv::sim::explorer
