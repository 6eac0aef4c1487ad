#pragma once

#include <cstdint>
#include <mutex>
#include <vector>

#include "runtime/log/recent_batches.hpp"

namespace bv::runtime {

/// Which kinds of events each stretch of one shard's log holds, so that who wants a rare kind reads only the stretches
/// that may have it. It is in memory alone: it learns what is committed, and of what was before the node's start what
/// somebody reads. When there would be too many stretches, two become one. Threads: any.
class kinds_index {
 public:
  explicit kinds_index(std::size_t stretches_max) : stretches_max_(stretches_max) {}

  /// In any order, and again. A stretch is known from its beginning up to the first batch that was not told in its turn.
  void learn(const committed_batch& batch);

  struct place {
    storage::event_offset after;
    storage::log_index next;  ///< the batch that holds the event behind it; 0 if that is not known
  };
  /// How far behind `after` there is certainly nothing of `wanted`.
  [[nodiscard]] place skip(storage::event_offset after, const event_kinds& wanted) const;

 private:
  struct stretch {
    event_kinds kinds;
    std::uint64_t known = 0;  ///< events, from its first on
    storage::log_index first_batch;
  };
  void widen();

  const std::size_t stretches_max_;
  mutable std::mutex mutex_;
  std::uint64_t width_ = 256;  ///< events of a stretch: number n has those behind offset n * width_
  std::vector<stretch> stretches_;
};

}  // namespace bv::runtime
