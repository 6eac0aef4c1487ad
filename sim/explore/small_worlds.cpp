#include "sim/explore/small_worlds.hpp"

#include <algorithm>
#include <utility>

#include "sim/explore/space/inventory.hpp"

namespace bv::sim::explorer {
namespace {

using namespace std::chrono_literals;

/// The share of the runs without faults in the cost. A live workload finds bugs itself; a script only supplies points.
constexpr double live_workload_share = 0.45, script_share = 0.12;
constexpr std::uint64_t extension_percent = 70;
/// A longer workload is not extended further.
constexpr std::size_t extended_clients_max = 60;
/// A child saga may rely on its parent for a valid input. So many runs can show which sagas are children.
constexpr std::uint64_t runs_without_possible_children = 150;

}  // namespace

trial small_worlds::draw(std::uint64_t seed) const {
  trial chosen{.what = plans_.draw_small(seed), .is_small = true};
  if (!plans_.domains().generates_requests()) return chosen;
  space::chooser random(seed, "small/draw");
  chosen.live = {{}, random.one_of({8U, 14U, 20U, 30U}), random.seed()};
  chosen.what.time.chaos = std::max<duration>(chosen.what.time.chaos, random.percent(50) ? long_chaos_min : 0s);
  return chosen;
}

trial small_worlds::extend(const branch_point& branch, std::uint64_t seed) const {
  space::chooser random(seed, "small/extend");
  trial chosen{.what = *branch.parent, .is_small = true};
  auto& clients = chosen.what.clients;
  // From an earlier request, the run can reach the same feature with other values.
  auto cut = std::chrono::ceil<std::chrono::milliseconds>(branch.moment) + duration{};
  if (random.percent(20) && !clients.empty()) cut = std::min(cut, random.element(clients).start);
  std::erase_if(clients, [&](const client_script& client) { return client.start > cut; });
  if (clients.size() > extended_clients_max) return draw(seed);
  const bool is_burst = random.percent(20);
  chosen.live = {cut + (is_burst ? 0ms : 300ms), random.one_of({3U, 6U, 10U, 16U}), random.seed(), is_burst};
  fit_phases(chosen.what, *chosen.live, plans_.domains());
  if (random.percent(30)) chosen.what.time.chaos = std::max(chosen.what.time.chaos, long_chaos_min);
  return chosen;
}

trial small_worlds::next(search_model& model, runtime::random_source& random) {
  const auto& domains = plans_.domains();
  const auto seed = draw_plan_seed(random);
  const auto share = domains.generates_requests() ? live_workload_share : script_share;
  trial chosen;
  auto faulted =
      workloads_cost_ > share * (workloads_cost_ + faults_cost_) ? faults_.next(domains, seed) : std::nullopt;
  if (faulted) {
    chosen = {.what = std::move(faulted->what), .is_small = true, .live = faulted->live, .recipe = faulted->recipe};
  } else {
    const bool extends = learns_ && random.below(100) < extension_percent;
    const auto branch = extends ? model.workloads.pick(model.covered, domains.hosted, random) : std::nullopt;
    chosen = branch ? extend(*branch, seed) : draw(seed);
  }
  chosen.uses_counts = learns_;
  const bool has_other_requests =
      !domains.commands.empty() || domains.started_sagas.size() > domains.possible_children.size();
  if (chosen.live)
    chosen.live->unstarted_sagas =
        has_other_requests && runs_ < runs_without_possible_children ? domains.possible_children : children_;
  return chosen;
}

void small_worlds::learn(const trial& chosen, const trial_result& outcome, const std::vector<sighting>& firsts,
                         search_model& model, runtime::random_source& random) {
  (chosen.recipe ? faults_cost_ : workloads_cost_) += outcome.cost;
  if (chosen.recipe) faults_.charge(*chosen.recipe, outcome.cost);
  const auto& domains = plans_.domains();
  ++runs_;
  for (const auto& saga : domains.possible_children)
    if (was_child(outcome.usage, saga)) children_.insert(saga);
  if (outcome.broken || outcome.problem) return;
  faults_.add(outcome.what, outcome.points, random);
  if (!domains.generates_requests()) return;
  const auto faults = disturbances_of(outcome.what);
  if (faults == 0 && domains.workloads.empty()) recent_ = outcome.what;
  // What a fault alone has caused, such as a node that is down, is no reason to extend a workload.
  auto own = firsts;
  std::erase_if(own, [](const sighting& seen) { return !seen.is_of_domain; });
  if (learns_ && !own.empty() && faults <= 2) model.workloads.add(outcome.what, own, outcome.cost, model.covered);
}

}  // namespace bv::sim::explorer
