#pragma once

#include <string_view>
#include <vector>

#include "base/mutation.hpp"
#include "sagas/engine/domain_list.hpp"

namespace bv::sim {

/// A deliberate bug, and where to look for it. It is planted when the domains have been put together: the definition of a
/// saga is no place for one.
struct mutant {
  std::string_view name;       ///< "acknowledge-before-fsync", as the code asks for it; stays the same for ever
  std::string_view what;       ///< the bug, in a sentence
  std::string_view invariant;  ///< the one that it is expected to break; another will do
  std::vector<std::string_view> scenarios;  ///< of those that are shipped, the likeliest to show it first
  bool needs_files = false;                 ///< only the tier on real files has the code that it is in
};

/// Those of the platform, with the scenarios that the domains hint at, then those of the domains.
std::vector<mutant> all_mutants(const domain_list& hosted);

/// Bugs that only their own scenario in tests/sim/regressions is expected to find. They can be planted, but are
/// not among all_mutants(), which the shipped scenarios must find.
std::vector<mutant> regression_mutants();

/// Past bugs that have no scenario. They can be planted, and tools/evaluate_explorer measures the search for them.
std::vector<mutant> evaluation_mutants();

}  // namespace bv::sim
