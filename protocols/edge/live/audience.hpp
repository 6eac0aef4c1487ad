#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <span>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "protocols/edge/live/interest_counts.hpp"
#include "protocols/edge/live/listener.hpp"
#include "protocols/edge/live/log_merge.hpp"
#include "runtime/read_models/members_projection.hpp"

namespace bv::edge {

/// A listener's place in the log.
struct seat : std::enable_shared_from_this<seat> {
  std::shared_ptr<const void> lease;  ///< of the node's streams
  std::unique_ptr<listener> to;
  event_filter filter;
  std::shared_ptr<stream_membership> members;  ///< the filter's; null if it needs no membership
  /// It has all up to here; while it is level, all up to the head as well.
  runtime::log_cursor at;
  /// It is told events as they come. If not, it has to say when it has room again. Threads: any.
  std::atomic<bool> level{false};
  bool ahead = false;                  ///< of the head, in some shard, when that was last looked at
  bool quiet = false;                  ///< it was told nothing since the last greet_the_quiet()
  bool resumed = false;                ///< `at` is known to be of the log's epoch
  std::unique_ptr<log_merge> reading;  ///< goes on where it had no more room
};

/// All listeners of a node, and who is told what. It has no thread and no clock: the hub gives it turns.
class audience {
 public:
  /// `from` must outlive it.
  explicit audience(const event_source& from) : from_(from), wanted_(from.events.shard_count()) {}

  void add(std::shared_ptr<seat> one);
  /// Its listener has room again, or is gone.
  void stir(std::shared_ptr<seat> one) { waiting_.push_back(std::move(one)); }
  /// Tells who is level what is new up to there, and lets some of the others read on. True if more of them could.
  bool turn(const log_horizon& until);
  /// A notice goes to the listeners that name its entity, a signal to all that receive the entity's events. Listeners
  /// that are behind miss both.
  void pass_on(const ephemeral_message& message);
  /// Whether the last turn ended early because events are on their way from another node.
  [[nodiscard]] bool is_head_waiting() const { return is_head_waiting_; }
  /// Lets each listener read for itself, so that only those wait that need the missing events.
  void release_head();

  /// Whether a listener has come or read a page since the last call. One that is postponed may then continue soon.
  bool take_progress() { return std::exchange(has_progress_, false); }
  /// Whether listeners wait for the list of members or for another node. They continue in the turn after
  /// retry_postponed().
  [[nodiscard]] bool has_postponed() const { return !postponed_.empty(); }
  void retry_postponed();
  /// Tells those where they are who were told nothing since it was last called. It sends only the first batch, so that
  /// thousands of heartbeats do not delay events. The others follow with send_heartbeats(), or with the next call.
  void greet_the_quiet();
  [[nodiscard]] bool has_heartbeats() const { return !heartbeats_due_.empty(); }
  void send_heartbeats(std::size_t count_max = heartbeats_per_batch);
  static constexpr std::size_t heartbeats_per_batch = 32;
  [[nodiscard]] std::size_t size() const { return seats_.size(); }

 private:
  result<void> move_head(const log_horizon& until);
  result<void> tell_all(shown_page& page, std::size_t index);
  void apply_changes(const shown_event& event, std::span<const runtime::membership_change> changes);
  void visit(const std::shared_ptr<seat>& one, const log_horizon& until);
  result<void> catch_up(seat& one, const log_horizon& until);
  result<std::shared_ptr<shown_page>> page_for(const event_filter& filter, storage::shard_id shard,
                                               storage::event_offset after);
  void join(seat& one);
  void leave_topics(seat& one);
  void leave_topic(const std::string& topic, seat& one);
  void fall_behind(seat& one);

  const event_source& from_;
  runtime::log_cursor head_;
  interest_counts wanted_;  ///< by those who are level
  bool is_head_waiting_ = false, has_progress_ = false;
  std::unordered_set<std::shared_ptr<seat>> seats_, postponed_;
  std::unordered_map<std::string, std::unordered_set<seat*>> topics_;  ///< of those who are level
  std::deque<std::shared_ptr<seat>> waiting_;
  std::deque<std::weak_ptr<seat>> heartbeats_due_;  ///< at most one for each listener
  /// Read in this turn for somebody who is behind: after a restart many are, at the same place.
  std::map<std::tuple<std::string, storage::shard_id, storage::event_offset>, std::shared_ptr<shown_page>> pages_;
  std::size_t reads_left_ = 0;  ///< to the one who is visited
};

}  // namespace bv::edge
