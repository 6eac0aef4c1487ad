#include "sim/explore/plan_rater.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <set>

#include "sim/plan/scenario/format.hpp"

namespace bv::sim::explorer {
namespace {

constexpr double rater_learning_rate = 0.2;
/// Keep the logarithm finite. The second is about the cost of a run's process.
constexpr double rated_novelty_min = 0.1, rated_cpu_seconds_min = 0.01;
/// Every plan has this trait. It takes half of each correction, so a fall of all rates changes the others little.
constexpr std::string_view common_trait = "any";

std::string magnitude_trait(const char* name, std::uint64_t count) {
  return name + std::to_string(std::bit_width(count));
}

}  // namespace

std::vector<std::string> traits_of(const plan& what) {
  const auto& where = what.where;
  const auto seconds = [](duration time) { return static_cast<std::uint64_t>(time / std::chrono::seconds{1}); };
  std::set<std::string> traits{"nodes " + std::to_string(where.nodes),
                               "shards " + std::to_string(where.shards),
                               where.has_regions() ? "regions"
                               : where.clustered() ? "cluster"
                                                   : "alone",
                               where.tier == storage_tier::rocks ? "rocks" : "memory",
                               magnitude_trait("clients ", what.clients.size()),
                               magnitude_trait("faults ", what.faults.size()),
                               magnitude_trait("time ", seconds(what.time.chaos + what.time.linger) / 8)};
  for (const auto& planned : what.faults) traits.emplace(format::fault_kinds[planned.what.index()]);
  for (const auto& prop : what.props) traits.insert("setup " + prop.kind);
  for (const auto& client : what.clients)
    for (const auto& step : client.steps)
      if (const auto* ask = std::get_if<ask_step>(&step))
        traits.insert("type " + ask->entity.substr(0, ask->entity.find('/')));
  return {traits.begin(), traits.end()};
}

double plan_rater::log_rate(const std::vector<std::string>& traits) const {
  const auto weight_of = [this](const std::string& trait) {
    const auto found = weights.find(trait);
    return found == weights.end() ? 0 : found->second;
  };
  double sum = weight_of(std::string(common_trait));
  for (const auto& trait : traits) sum += weight_of(trait);
  return sum;
}

plan plan_rater::choose(std::vector<plan> candidates, runtime::random_source& random) const {
  // The largest of the logarithms with Gumbel noise is a draw in proportion to the rates.
  std::vector<double> scores;
  scores.reserve(candidates.size());
  for (const auto& candidate : candidates)
    scores.push_back(log_rate(traits_of(candidate)) - std::log(-std::log(random.fraction())));
  return std::move(*(candidates.begin() + (std::ranges::max_element(scores) - scores.begin())));
}

void plan_rater::learn(const std::vector<std::string>& traits, double novelty, double cpu_seconds) {
  const double observed = std::log(std::max(novelty, rated_novelty_min) / std::max(cpu_seconds, rated_cpu_seconds_min));
  auto& common = weights.try_emplace(std::string(common_trait), observed).first->second;
  const double correction = rater_learning_rate * (observed - log_rate(traits));
  common += correction;
  for (const auto& trait : traits) weights[trait] += correction / static_cast<double>(traits.size());
}

}  // namespace bv::sim::explorer
