#pragma once

#include <vector>

#include "base/time.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// A prefix of each shard's log. Together the prefixes contain no effect without its cause.
struct log_cut {
  timestamp time;                        ///< the cut is every batch stamped up to this time
  std::vector<storage::log_index> last;  ///< by shard
  /// False if no time could be closed, as during a rolling upgrade from a version without stamps. The cut is then what
  /// this node has committed, and causes may be missing.
  bool causal = true;
};

}  // namespace bv::runtime
