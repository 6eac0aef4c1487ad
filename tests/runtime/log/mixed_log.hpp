#pragma once

#include <vector>

#include "runtime/random.hpp"
#include "storage/journal.hpp"

namespace bv::test {

/// A log that has received each batch from a node before or after retention. A range record may follow original batches
/// that it covers. `original` may be shorter.
inline std::vector<storage::log_entry> mixed_log(const std::vector<storage::log_entry>& original,
                                                 const std::vector<storage::log_entry>& reduced,
                                                 runtime::random_source& random) {
  std::vector<storage::log_entry> mixed;
  for (std::uint64_t last = 0; const auto& entry : reduced) {
    while (last < std::min<std::uint64_t>(entry.index.value, original.size()) && random.below(3) > 0)
      mixed.push_back(original[last++]);
    if (last < entry.index.value) mixed.push_back(entry);
    last = entry.index.value;
  }
  return mixed;
}

}  // namespace bv::test
