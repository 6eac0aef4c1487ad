#pragma once

#include <map>
#include <optional>

#include "runtime/mailed_actor.hpp"
#include "runtime/order/closing_round.hpp"
#include "runtime/order/stamp_bound.hpp"
#include "runtime/order/stamp_tracker.hpp"
#include "runtime/progress/read_barrier.hpp"
#include "runtime/replicas/shard_links.hpp"

namespace bv::runtime {

/// To time_closer: a read model needs `time`, the stamp of a committed batch, closed.
struct want_closed {
  timestamp time;
  bool urgent = false;  ///< a request is waiting
};

/// To time_closer: calls `done` once all that this node has committed is closed. Errors: `no_leader`, `stopping`.
struct close_committed {
  duration timeout;
  std::function<void(result<void>)> done;
  timestamp at_least = {};  ///< is closed too; not later than this node's hybrid clock
};

/// To time_closer, in a cluster: read_barrier::begin().
struct begin_barrier {
  duration at_most;
  read_barrier::handler done;
};

/// Runs this node's closing rounds (closing_round.hpp), one at a time, and responds to those of the other nodes. An idle
/// cluster runs none. It also runs the read barriers, which use the same frames.
/// Takes want_closed, close_committed, begin_barrier, peer_frame, peer_link and run_action.
class time_closer final : public mailed_actor {
 public:
  /// Makes this node learn a shard's commit index now instead of with the next heartbeat.
  using commit_fetcher = std::function<void(storage::shard_id)>;

  /// `links` is null on a single node, which needs no rounds. `rest` is the time between rounds for which no request
  /// waits, if that is longer than `round_interval`.
  time_closer(caf::actor_config& config, stamp_tracker& stamps, shard_links* links, commit_fetcher fetch_commit,
              read_barrier::environment barriers, stamp_bound::environment bound, std::function<duration()> rest);

  caf::behavior make_behavior() override;
  void on_exit() override;

 private:
  /// Between rounds for which no request waits, and before a request to the other nodes is repeated.
  static constexpr duration round_interval = std::chrono::milliseconds{50};
  /// When no read model asks. It bounds how much a backup of a node without a quorum omits.
  static constexpr duration background_interval = std::chrono::seconds{1};

  struct pending_close {
    std::function<void(result<void>)> done;
    stamp_tracker::wait_handle closed;
  };

  void on_frame(peer_frame& mail);
  void want(const want_closed& wanted);
  void on_close_committed(close_committed request);
  void complete(std::uint64_t number, const result<void>& outcome);
  void begin_round();
  void request_reports();
  void on_request(node_id requester, const frames::ask_closed& request);
  void send_report(node_id requester, timestamp time);
  void on_bound_raised();
  void on_report(node_id reporter, frames::closed report);
  void fetch_commits();
  void start_interval();
  void start_rest();
  void close_in_background();
  void check_versions();
  void after(duration delay, std::function<void()> action);

  stamp_tracker& stamps_;
  shard_links* const links_;
  const node_id self_;
  const commit_fetcher fetch_commit_;
  std::optional<read_barrier> barrier_;  ///< in a cluster
  const std::function<duration()> rest_;
  const std::function<bool()> needs_bound_;
  stamp_bound bound_;
  std::map<node_id, timestamp> awaiting_bound_;  ///< by requester
  timestamp wanted_, urgent_;
  std::optional<closing_round> round_;
  bool repeated_ = false, fetched_ = false;  ///< of the current round
  bool in_interval_ = false, is_resting_ = false;
  stamp_tracker::wait_handle committing_, background_;
  std::map<node_id, stamp_tracker::wait_handle> settling_;  ///< by requester
  std::map<std::uint64_t, pending_close> pending_;
  std::uint64_t next_number_ = 0;
};

}  // namespace bv::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::want_closed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::close_committed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::begin_barrier)
