#include "tools/server/node/cluster/cluster_progress.hpp"

#include <algorithm>

namespace bv::tools {

bool cluster_progress::stuck(const runtime::cluster_status& seen, instant now) {
  bool moved = seen.members->version != version_;
  version_ = seen.members->version;
  for (std::size_t shard = 0; shard < seen.shards.size(); ++shard)
    for (const auto& one : seen.shards[shard].followers) {
      const auto [known, is_new] = least_behind_.try_emplace({shard, one.node.value}, one.entries_behind);
      moved = moved || is_new || one.entries_behind < known->second;
      known->second = std::min(known->second, one.entries_behind);
    }
  if (moved) moved_ = now;
  return now - moved_ >= patience;
}

}  // namespace bv::tools
