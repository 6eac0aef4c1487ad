#include "runtime/node/cluster_sight.hpp"

#include <algorithm>
#include <string>

#include "runtime/replicas/request_forwarder.hpp"

namespace bv::runtime {

bool cluster_sight::leaders_known() const {
  return std::ranges::all_of(shards_, [](const auto& one) { return one->leader.load(std::memory_order_relaxed) > 0; });
}

std::vector<std::size_t> cluster_sight::leaderless_for(duration at_least) const {
  std::vector<std::size_t> all;
  const auto latest = (time_.now() - at_least).ns;
  for (std::size_t i = 0; i < shards_.size(); ++i) {
    const auto since = shards_[i]->leaderless_since.load(std::memory_order_relaxed);
    if (since != 0 && since <= latest) all.push_back(i);
  }
  return all;
}

bool cluster_sight::leaderless() const {
  return !leaderless_for(request_forwarder::leaderless_max(election_timeout_)).empty();
}

result<void> cluster_sight::check_members() const {
  if (links_.expelled())
    return failure(
        error_kind::unavailable, "not_a_member",
        "this node was permanently removed from the cluster; to add it again, empty its data directory and rejoin");
  if (leaderless_for({}).empty()) return {};
  const auto members = membership_.now();
  const auto self = links_.self().node;
  std::size_t heard = 0;
  std::string missing;
  for (const auto& one : members->state.nodes) {
    if (one.id == self.value || links_.hears(node_id{one.id}))
      ++heard;
    else
      missing += (missing.empty() ? "" : ", ") + one.name;
  }
  if (2 * heard > members->state.nodes.size()) return {};
  return failure(error_kind::unavailable, "no_majority",
                 "this node cannot reach a quorum of the cluster; missing: " + missing);
}

result<void> cluster_sight::check_leaders() const {
  const auto shards = leaderless_for(election_timeout_);
  if (shards.empty()) return {};
  return failure(error_kind::unavailable, "no_leader",
                 std::to_string(shards.size()) + " of " + std::to_string(shards_.size()) +
                     " shards have no reachable leader; shard " + std::to_string(shards.front()) + " is one of them");
}

}  // namespace bv::runtime
