#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "runtime/clock.hpp"
#include "runtime/cluster/membership.hpp"
#include "runtime/replicas/shard_links.hpp"
#include "runtime/replicas/shard_replica.hpp"

namespace bv::runtime {

/// What a node sees of its cluster: whether requests that come here find somebody to serve them. Threads: any.
class cluster_sight {
 public:
  /// One for each shard.
  using standings = std::vector<std::unique_ptr<shard_standing>>;
  cluster_sight(const clock& time, const membership& who, const shard_links& links, const standings& shards,
                duration election_timeout)
      : time_(time), membership_(who), links_(links), shards_(shards), election_timeout_(election_timeout) {}

  /// Each shard is led at this moment, as far as is known here.
  [[nodiscard]] bool leaders_known() const;
  /// Nobody has led some shard for so long that there is no use in waiting.
  [[nodiscard]] bool leaderless() const;
  /// Errors: `not_a_member`: the cluster has removed this node, for ever; `no_majority`:
  /// some shard has no leader, and the nodes that hear each other here can't elect one.
  [[nodiscard]] result<void> check_members() const;
  /// Errors: `no_leader`, if some shard has none for longer than elections take.
  [[nodiscard]] result<void> check_leaders() const;

 private:
  [[nodiscard]] std::vector<std::size_t> leaderless_for(duration at_least) const;

  const clock& time_;
  const membership& membership_;
  const shard_links& links_;
  const standings& shards_;
  const duration election_timeout_;
};

}  // namespace bv::runtime
