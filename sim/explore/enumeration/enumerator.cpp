#include "sim/explore/enumeration/enumerator.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "sim/explore/space/operations.hpp"
#include "sim/explore/space/phases.hpp"

namespace bv::sim::explorer {
namespace {

constexpr std::size_t site_samples_max = 8;
/// A new run replaces a sample with at least this probability, because later runs tend to go deeper.
constexpr std::uint64_t replacement_odds_max = 16;

std::string world_kind(const plan& base) {
  return std::to_string(base.where.nodes) + (base.where.has_regions() ? " regions " : " ") +
         (base.where.nodes > 1 && base.where.shards > 1 ? "shards " : "");
}

}  // namespace

std::size_t disturbances_of(const plan& what) {
  std::set<std::string_view> calls;
  for (const auto& table : what.responses)
    if (!table.key.empty()) calls.insert(table.key);
  const auto is_real = [](const fault& planned) { return !space::is_placeholder(planned); };
  return calls.size() + static_cast<std::size_t>(std::ranges::count_if(what.faults, is_real));
}

void enumerator::add(const plan& base, fault_points found, runtime::random_source& random) {
  const auto faults = disturbances_of(base);
  if (faults > 1 || std::ranges::any_of(base.faults, space::is_operation)) return;
  std::shared_ptr<const plan> shared;
  for (auto& point : found.points) {
    const auto key = world_kind(base) + point.label;
    if (sites_.size() >= sites_max && !sites_.contains(key)) continue;
    auto& known = sites_[key];
    if (faults > 0 && !known.needs_fault) continue;
    if (faults == 0 && std::exchange(known.needs_fault, false)) known.samples.clear();
    const bool is_full = known.samples.size() == site_samples_max;
    if (++known.runs; is_full && random.below(std::min(known.runs / site_samples_max + 1, replacement_odds_max)) > 0)
      continue;
    if (!shared) shared = std::make_shared<const plan>(base);
    auto& slot = is_full ? known.samples[random.below(site_samples_max)] : known.samples.emplace_back();
    slot = {shared, std::move(point), found.timeouts};
  }
}

enumerator::site* enumerator::least_tried(std::size_t recipe, const space::inventory& domains, space::chooser& random) {
  site* least = nullptr;
  double lowest = 0;
  for (auto& [key, candidate] : sites_) {
    // Declared workloads have weights, which the number of runs reflects. Of generated ones, the rare points count too.
    const double weight = domains.generates_requests() ? 1 : std::sqrt(static_cast<double>(candidate.runs));
    const double turn = (candidate.attempts[recipe] + random.source().fraction()) / weight;
    if (least != nullptr && turn >= lowest) continue;
    const auto applies = [&](const sample& kept) { return recipes()[recipe].applies(*kept.base, kept.point, domains); };
    if (std::ranges::none_of(candidate.samples, applies)) continue;
    least = &candidate;
    lowest = turn;
  }
  return least;
}

std::optional<enumerated_plan> enumerator::next(const space::inventory& domains, std::uint64_t seed) {
  space::chooser random(seed, "enumerator");
  site* chosen = nullptr;
  std::size_t index = 0;
  double lowest_share = 0;
  for (std::size_t recipe = 0; recipe < recipes().size(); ++recipe) {
    auto* const candidate = least_tried(recipe, domains, random);
    if (candidate == nullptr) continue;
    // A recipe that has been through all its sites gives way to those that have not.
    const double share = spent_[recipe] / recipes()[recipe].weight * std::sqrt(1.0 + candidate->attempts[recipe] / 4.0);
    if (chosen == nullptr || share < lowest_share)
      std::tie(chosen, index, lowest_share) = std::tuple(candidate, recipe, share);
  }
  if (chosen == nullptr) return std::nullopt;
  std::vector<const sample*> fitting;
  for (const auto& kept : chosen->samples)
    if (recipes()[index].applies(*kept.base, kept.point, domains)) fitting.push_back(&kept);
  const auto& taken = *random.element(fitting);
  faulted_plan target{*taken.base, taken.point, taken.timeouts, chosen->attempts[index]++, domains, random};
  std::erase_if(target.what.faults, space::is_placeholder);
  auto& chaos = target.what.time.chaos;
  chaos =
      std::max<duration>(chaos, std::chrono::ceil<std::chrono::milliseconds>(taken.point.at) + std::chrono::seconds{1});
  recipes()[index].apply(target);
  if (target.live) fit_phases(target.what, *target.live, domains);
  target.what.time.settle_max = std::max(target.what.time.settle_max, space::slow_retries_time);
  return enumerated_plan{space::completed(std::move(target.what)), target.live, index};
}

}  // namespace bv::sim::explorer
