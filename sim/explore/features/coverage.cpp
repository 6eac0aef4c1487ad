#include "sim/explore/features/coverage.hpp"

namespace bv::sim::explorer {

coverage_gain coverage::add_run(const std::vector<sighting>& sightings) {
  coverage_gain gain;
  for (const auto& seen : sightings) {
    const auto runs = add(seen.feature, 1);
    if (runs == 1) gain.firsts.push_back(seen);
    if (runs > 0) gain.novelty += 1 / (static_cast<double>(runs) * static_cast<double>(runs));
  }
  return gain;
}

std::uint64_t coverage::add(feature_id feature, std::uint64_t runs) {
  if ((feature & 1U) == 0 && !counts_.contains(feature)) {
    if (states_ == states_max) return 0;
    ++states_;
  }
  return counts_[feature] += runs;
}

std::uint64_t coverage::runs_of(feature_id feature) const {
  const auto found = counts_.find(feature);
  return found == counts_.end() ? 0 : found->second;
}

}  // namespace bv::sim::explorer
