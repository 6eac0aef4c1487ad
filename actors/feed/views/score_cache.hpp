// The ranking scores of recently ranked posts, shared by all readers. The read model lists the posts whose likes or
// comments have changed, and the cache drops their scores before each use.
#pragma once

#include <bitvelocity/rows.hpp>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace bv::feed {

struct scored_post {
  double score = 0;
  std::uint64_t number = 0;

  auto operator<=>(const scored_post&) const = default;
};

/// A post's slot is its number modulo `slots_max`. Not thread-safe.
class score_cache {
 public:
  struct lookup {
    std::vector<scored_post> known = {};
    std::vector<std::uint64_t> missing = {};
    std::uint64_t change_count = 0;
  };

  result<lookup> find(const table& all, std::span<const std::uint64_t> numbers, std::size_t slots_max);

  /// Adds scores that were read after `find` returned `change_count`, except for those that have changed since.
  result<void> insert(const table& all, std::span<const scored_post> posts, std::uint64_t change_count,
                      std::size_t slots_max);

 private:
  /// Drops the scores that changed after `change_count`, up to `change_count_`. Drops all if those are not known.
  result<void> drop_changed(const table& all, std::uint64_t change_count, std::size_t slots_max);

  std::uint64_t change_count_ = 0;
  std::vector<scored_post> slots_;
};

}  // namespace bv::feed
