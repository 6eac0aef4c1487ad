// A reader's timeline: the numbers of their own posts and of the posts of everyone they follow and have not muted.
// Deleted and hidden posts are included, and are filtered when a page is filled.
#pragma once

#include <bitvelocity/view.hpp>
#include <cstdint>
#include <vector>

#include "actors/feed/views/score_cache.hpp"
#include "actors/feed/views/timeline_cache.hpp"

namespace bv::feed {

struct home_cache {
  timeline_cache timelines;
  score_cache scores, fresh_scores;  ///< one for each ranking
};

/// Up to `count` numbers between `above` and `below`, both excluded.
struct number_range {
  std::uint64_t above = 0, below = 0;
  std::size_t count = 0;
  bool newest = true;  ///< whether to take the newest of them, or the oldest
};

/// Valid for one request. Posts that arrive after `open` are not part of it.
class timeline {
 public:
  /// Takes the caller's timeline from the cache, or builds and caches it.
  static result<timeline> open(const table& all, node_cache<home_cache>& cache, const timeline_limits& limits);

  /// The last number that the read model had assigned.
  [[nodiscard]] std::uint64_t last() const { return last_; }

  /// Whether the post is in the cached part of the timeline.
  [[nodiscard]] bool is_cached(std::uint64_t number) const;

  /// The numbers in ascending order.
  [[nodiscard]] result<std::vector<std::uint64_t>> read(number_range range) const;

 private:
  timeline(const table& all, cached_timeline cached, std::uint64_t last)
      : all_(&all), cached_(std::move(cached)), last_(last) {}

  const table* all_;
  cached_timeline cached_;  ///< including the posts of large authors
  std::uint64_t last_;
};

}  // namespace bv::feed
