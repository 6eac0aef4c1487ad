// A read barrier for all shards at once: this node learns how far each shard was committed when the barrier began, and
// waits until it has committed as much. It is ReadIndex (Ongaro's thesis, 6.4) with one request to each other node.
//
// The requests and reports are those of a closing round (closing_round.hpp), whose rule confirms a leader: a majority
// of its voters report no later term. All reports are made after the barrier began, so no later leader can have
// committed anything before that. The round's time is negative. It precedes every stamp, so it promises nothing, no
// node waits for batches in flight, and it serves as the barrier's number.
//
// If the reports do not confirm every shard, or take long, each shard runs its own barrier (level_watch.hpp), which
// wakes a resting group, waits for an election and reports the errors.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "runtime/mailed_actor.hpp"
#include "runtime/order/closing_round.hpp"
#include "runtime/order/stamp_tracker.hpp"
#include "runtime/replicas/shard_links.hpp"

namespace bv::runtime {

/// All members run on one actor.
class read_barrier {
 public:
  using handler = std::function<void(result<void>)>;
  struct environment {
    /// As node::level().
    std::function<void(duration at_most, handler done)> level_shards;
    /// Has a shard that is led here send its commit index to a node now, instead of with the next heartbeat.
    std::function<void(node_id, storage::shard_id)> announce_commit;
    /// Differs between the processes of a node, because a report may be addressed to an earlier one.
    std::uint64_t first_number = 0;
  };

  read_barrier(mailed_actor& actor, stamp_tracker& stamps, shard_links& links, environment around)
      : actor_(actor), stamps_(stamps), links_(links), around_(std::move(around)), number_(around_.first_number) {}

  static bool is_barrier(std::int64_t time_ns) { return time_ns < 0; }

  /// Replaces an unfinished barrier, whose handler is then not called. Errors: those of node::level().
  void begin(duration at_most, handler done);
  void on_request(node_id requester, const frames::ask_closed& request);
  void on_report(node_id reporter, frames::closed report);

 private:
  /// The shards run their own barriers after one to two of these.
  static constexpr duration between_checks = std::chrono::milliseconds{50};

  struct open_barrier {
    closing_round round;
    caf::actor_clock::time_point until;
    handler done;
    std::size_t reports_missing = 0;
    stamp_tracker::wait_handle committing = {};
    bool asks_shards = false;
  };

  void ask_shards();
  void check_later();
  /// Ends the current barrier, unless another has begun meanwhile. Threads: any.
  [[nodiscard]] handler finisher();

  mailed_actor& actor_;
  stamp_tracker& stamps_;
  shard_links& links_;
  const environment around_;
  std::uint64_t number_;
  std::optional<open_barrier> open_;
  bool is_checking_ = false;
  std::map<node_id, std::vector<std::uint64_t>> announced_;  ///< commit indexes, by requester and shard
};

}  // namespace bv::runtime
