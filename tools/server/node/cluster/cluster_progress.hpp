#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <utility>

#include "runtime/cluster/cluster_status.hpp"

namespace bv::tools {

/// Whether a cluster gets nearer to what was asked of it: its members and places
/// change, or some follower has more of a shard's log than ever before. A follower
/// may need hours for a long log; one that is not there gets nowhere. One thread.
class cluster_progress {
 public:
  using instant = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::seconds patience{60};

  /// Whether nothing has moved for `patience`. `seen`: surveyed.
  bool stuck(const runtime::cluster_status& seen, instant now);

 private:
  std::uint64_t version_ = 0;
  std::map<std::pair<std::size_t, std::uint64_t>, std::uint64_t> least_behind_;  ///< by shard and node
  instant moved_;
};

}  // namespace bv::tools
