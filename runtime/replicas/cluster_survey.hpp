#pragma once

#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "base/schema/cluster/frames.hpp"
#include "runtime/cluster/cluster_status.hpp"

namespace bv::runtime {

struct shard_standing;

/// What nodes answer when they are asked how they stand.
using survey_answers = std::map<node_id, frames::welcome>;

/// Keeps apart who was asked what, and who has answered. Threads: any.
class cluster_survey {
 public:
  /// The number of a new question, that goes to these.
  std::uint64_t begin(std::vector<node_id> whom);
  /// Of a question that is over: without effect. A node of an earlier version names none: it answers all that
  /// wait for it.
  void hear(node_id from, const frames::welcome& said);
  /// Waits until all have answered, for `at_most`; the question is over then.
  survey_answers end(std::uint64_t question, duration at_most);

 private:
  struct question {
    std::vector<node_id> whom;
    survey_answers answers;
  };
  std::mutex mutex_;
  std::condition_variable heard_;
  std::uint64_t last_ = 0;
  std::map<std::uint64_t, question> open_;
};

/// How a shard stands, as this node knows.
shard_status status_of(const shard_standing& one);

/// What a node says of itself. `standings`: of its shards, in the order of their numbers.
frames::node_status status_of(node_id self, const result<void>& ready,
                              const std::vector<std::unique_ptr<shard_standing>>& standings);

/// `seen` by one node, and what the others said: who lives, who is ready, and each shard as its leader sees
/// it. A shard that nobody says to lead has no leader, unless the node that it had is of a version that does
/// not say.
cluster_status surveyed(cluster_status seen, const survey_answers& said);

}  // namespace bv::runtime
