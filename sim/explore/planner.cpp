#include "sim/explore/planner.hpp"

#include <algorithm>
#include <utility>

#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/draw.hpp"

namespace bv::sim::explorer {
namespace {

constexpr std::array<std::string_view, 3> storm_names{"swarm", "cluster_storm", "members_storm"};
/// Short enough to type.
constexpr std::uint64_t plan_seed_max = 999'999'999;
/// The corpus starts with new plans only.
constexpr std::uint64_t first_draws = 16;
/// Only a new plan has another topology and workload, so a bad model must not be able to prevent new plans.
constexpr double draw_share_min = 0.25;

}  // namespace

result<strategy> strategy_named(std::string_view name) {
  const auto found = std::ranges::find(strategy_names, name);
  if (found != strategy_names.end()) return static_cast<strategy>(found - strategy_names.begin());
  return failure(error_kind::invalid, "bad_strategy",
                 "--strategy must be storms, random, corpus, bandit or rl, not \"" + std::string(name) + "\"");
}

result<planner> planner::create(strategy method, const domain_list& hosted, const std::vector<std::string>& domains,
                                const std::optional<scenario>& workload) {
  planner made;
  made.method_ = method;
  made.hosted_ = hosted;
  if (method != strategy::storms) {
    BV_ASSIGN(made.plans_, search_space::create(hosted, domains, workload));
    return made;
  }
  for (const auto& shipped : shipped_scenarios(hosted)) {
    if (std::ranges::count(storm_names, shipped.name) == 0) continue;
    BV_ASSIGN(auto storm, read_scenario(shipped.text, std::string(shipped.file), hosted));
    made.storms_.push_back(std::move(storm));
  }
  if (!made.storms_.empty() && domains.empty() && !workload) return made;
  return failure(error_kind::invalid, "bad_strategy",
                 "the strategy storms runs the built-in shop's scenarios; choose another one for other workloads");
}

trial planner::next(search_model& model, runtime::random_source& random) {
  const auto seed = 1 + random.below(plan_seed_max);
  if (!plans_) return {.what = sim::draw(storms_[storms_run_++ % storms_.size()], seed), .observed = false};
  if (method_ == strategy::random) return {.what = plans_->draw(seed), .observed = false};
  if (method_ == strategy::rl) return {.what = plans_->draw_for_policy(seed), .guided = true};
  // Everything is novel at first, which says nothing about an arm.
  if (model.runs < first_draws) return {.what = plans_->draw(seed)};

  const bool learns = method_ == strategy::bandit;
  std::size_t arm = draw_arm;
  if (random.fraction() >= draw_share_min) arm = learns ? model.changes.choose(random) : random.below(policy_arm);
  if (arm == policy_arm) return {.what = plans_->draw_for_policy(seed), .arm = arm, .guided = true};
  const auto branch = arm == draw_arm ? std::nullopt : model.plans.pick(model.covered, hosted_, random);
  trial chosen{.what = branch ? plans_->mutate(*branch->parent, static_cast<plan_change>(arm), branch->moment, seed)
                              : plans_->draw(seed)};
  if (learns) chosen.arm = branch ? arm : draw_arm;
  return chosen;
}

}  // namespace bv::sim::explorer
