#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/hash.hpp"
#include "base/time.hpp"

namespace bv::sim::explorer {

/// An abstract state or a probe. The lowest bit tells which.
using feature_id = std::uint64_t;
inline feature_id state_feature(std::uint64_t state_hash) { return state_hash << 1U; }
inline feature_id probe_feature(std::string_view name) { return hash64(name) | 1U; }

/// A run reached a feature.
struct sighting {
  feature_id feature = 0;
  duration at{};              ///< for the first time; counted like `trigger::at`
  bool is_of_domain = false;  ///< it describes the business logic; a saved model does not keep this
  friend bool operator==(const sighting&, const sighting&) = default;
};

/// What a run added to the coverage.
struct coverage_gain {
  double novelty = 0;            ///< the sum of 1/n² over its features, each of which it is the nth run to reach
  std::vector<sighting> firsts;  ///< of features that no earlier run reached
};

/// Counts the runs that have reached each feature.
class coverage {
 public:
  /// Further states are not counted, and are not novel.
  static constexpr std::size_t states_max = 500'000;

  /// `sightings` has each feature of one run once.
  coverage_gain add_run(const std::vector<sighting>& sightings);
  /// Adds runs to a feature's count, and returns the sum. Returns 0 for a state beyond `states_max`.
  std::uint64_t add(feature_id feature, std::uint64_t runs);

  [[nodiscard]] std::uint64_t runs_of(feature_id feature) const;
  [[nodiscard]] std::size_t states() const { return states_; }
  [[nodiscard]] const std::unordered_map<feature_id, std::uint64_t>& counts() const { return counts_; }

 private:
  std::unordered_map<feature_id, std::uint64_t> counts_;
  std::size_t states_ = 0;
};

}  // namespace bv::sim::explorer
