// Closing a time T in a cluster. One node asks all others, about all shards at once, so no resting Raft group is woken.
//
// Each node raises its clock to T and reports the term of each of its replicas. For each shard that it leads it adds the
// commit index, once no batch stamped up to T is in flight. That index bounds the shard if a majority of its voters
// report no later term than the leader's:
//
//   - the leader has committed all batches of earlier terms, and stamps past T from now on;
//   - a later leader needs the vote of one of that majority, and the vote carries a clock past T.
//
// T is closed when this node has committed every shard up to its bound. ADR 0028 explains why this holds over restarts.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "base/schema/cluster/frames.hpp"
#include "base/time.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

class closing_round {
 public:
  closing_round(timestamp time, std::size_t shard_count) : time_(time), bounds_(shard_count) {}

  [[nodiscard]] timestamp time() const { return time_; }

  /// Replaces the node's earlier report. A report about another time is ignored.
  void add(std::uint64_t node, frames::closed report) {
    if (report.time_ns != time_.ns || report.terms.size() != bounds_.size()) return;
    reports_[node] = std::move(report);
    for (const auto& [reporter, received] : reports_)
      for (const auto& lead : received.leads)
        if (lead.shard < bounds_.size() && !bounds_[lead.shard] && confirmed(lead))
          bounds_[lead.shard] = storage::log_index{lead.committed};
  }

  /// For each shard, an index after which all stamps are past the time; nothing until every shard has one.
  [[nodiscard]] std::optional<std::vector<storage::log_index>> bounds() const {
    std::vector<storage::log_index> indexes;
    indexes.reserve(bounds_.size());
    for (const auto& bound : bounds_) {
      if (!bound) return std::nullopt;
      indexes.push_back(*bound);
    }
    return indexes;
  }

 private:
  [[nodiscard]] bool confirmed(const frames::closed_shard& lead) const {
    const auto agreeing = std::ranges::count_if(lead.voters, [&](std::uint64_t voter) {
      const auto report = reports_.find(voter);
      return report != reports_.end() && report->second.terms[lead.shard] <= lead.term;
    });
    return 2 * agreeing > std::ssize(lead.voters);
  }

  timestamp time_;
  std::map<std::uint64_t, frames::closed> reports_;
  std::vector<std::optional<storage::log_index>> bounds_;
};

}  // namespace bv::runtime
