// The corpus holds the plans that were the first to reach a feature. The search takes such a plan and changes what
// follows that moment, so the new run reaches the feature again and continues differently.
//
// A plan is promising if its rarest feature is rare, its run is cheap, and it was seldom picked. Each derived run
// raises the count of the feature, so the search moves on. The number of picks covers the case in which it does not:
// after a change of the program, a saved plan may no longer reach its features.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/random.hpp"
#include "sim/explore/features/coverage.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim::explorer {

struct corpus_entry {
  std::string text;              ///< the plan as a scenario file
  std::vector<sighting> firsts;  ///< not empty
  double cpu_seconds = 0;        ///< of its run
  std::uint64_t picks = 0;
  std::optional<plan> parsed = {};  ///< a loaded entry is parsed at its first pick
};

/// A plan to change, and the moment from which to change it.
struct branch_point {
  const plan* parent = nullptr;  ///< valid until the corpus is used again
  duration moment{};
};

class corpus {
 public:
  /// Beyond it, a new entry replaces the least promising one.
  static constexpr std::size_t entries_max = 1000;
  static constexpr std::size_t firsts_max = 8;

  /// `firsts` is not empty. Up to `firsts_max` of them are kept, evenly spread.
  void add(const plan& what, const std::vector<sighting>& firsts, double cpu_seconds, const coverage& covered);
  /// Adds a saved entry, if there is room.
  void restore(corpus_entry entry);
  /// Nothing if the corpus is empty. Drops the entries that it finds to be invalid for `hosted`.
  std::optional<branch_point> pick(const coverage& covered, const domain_list& hosted, runtime::random_source& random);

  [[nodiscard]] const std::vector<corpus_entry>& entries() const { return entries_; }

 private:
  std::vector<corpus_entry> entries_;
};

/// The plan of a file that write_scenario() wrote. Error `scenario_invalid`, also if it does not fit the domains.
result<plan> parse_plan(const std::string& text, const domain_list& hosted);

}  // namespace bv::sim::explorer
