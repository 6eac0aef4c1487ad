#pragma once

#include <functional>
#include <map>
#include <optional>

#include "runtime/cluster/level_watch.hpp"
#include "runtime/cluster/replica_reconciler.hpp"
#include "runtime/integrity/batch_fetcher.hpp"
#include "runtime/integrity/peer_cursors.hpp"
#include "runtime/partial/fed_log.hpp"
#include "runtime/partial/feed_subscriber.hpp"
#include "runtime/partial/shard_calls.hpp"
#include "runtime/replicas/request_forwarder.hpp"
#include "runtime/replicas/shard_links.hpp"
#include "runtime/replicas/shard_replica.hpp"
#include "storage/backup/cursors.hpp"

namespace bv::runtime {

/// What every shard of a node in a cluster is given alike.
struct cluster_place {
  node_id self;
  shard_links& links;
  const replication::group_options& group;
  transfer_permits& permits;
  stamp_tracker& stamps;
  log_integrity& integrity;
  batch_fetcher& fetcher;
  fed_log& log;
  shard_calls& calls;
};

/// A shard's seat in a cluster: its replica, the requests that it sends to whoever
/// leads, and the frames in between. All members run on the shard's actor.
class shard_member final : private replication::transport {
 public:
  struct environment {
    storage::store& store;
    replication::group_host& host;
    const clock& time;
    const aggregate_types& types;
    shard_metrics& measured;
    shard_standing& standing;
    gateway& entities;
    const limits& bounds;
    const note_handler& notes;
    flight_recorder& flight;
    tracer* tracing = nullptr;  ///< null: nothing is traced
  };
  /// `seed`: of the numbers that requests bear, another one for each process.
  shard_member(storage::shard_id shard, std::uint64_t seed, const cluster_place& place, environment around);

  [[nodiscard]] shard_log& log() { return replica_; }
  [[nodiscard]] shard_replica& replica() { return replica_; }
  void attach(shard& served);

  /// A request of this node's gateway.
  void deliver(request_forwarder::request what);
  /// `in_heartbeat`: what its replica answers may wait for this node's next heartbeat. A leader's heartbeat is a tick as well.
  void on_frame(node_id from, frames::content what, bool in_heartbeat = false);
  void on_link(node_id peer, bool up);
  void on_silence(node_id of, std::uint64_t silent_ms) {
    replica_.on_silence(of, silent_ms);
    on_source_lost(of);
  }
  /// The cluster's members, or where the shards are to be, have changed.
  void on_members(const membership::view& now);
  /// A tick of the heartbeat_timer has arrived.
  void on_timer();
  /// Every heartbeat; `in_heartbeat`: what its replica says may wait for the end of the heartbeat.
  void tick(bool in_heartbeat = false);
  /// Calls back once this node has all of the shard that was committed anywhere
  /// when this was called. Errors as level_watch's, after `at_most_ms`.
  void level(std::uint64_t at_most_ms, level_handler done);
  /// What decisions of this node look up was level with the cluster
  /// since the links to these were made: the shard may be led here.
  void on_facts_level(const std::vector<node_id>& told);
  /// Whether a thread that may not block can handle the frame. Needs a steady replica.
  [[nodiscard]] bool is_brief(node_id from, const frames::content& what);
  /// The node does not hold the shard, and follows its feed.
  [[nodiscard]] bool is_fed() const { return !holding_.held; }
  /// Requests for the shard are only passed on, and no copy of it is here.
  [[nodiscard]] bool only_forwards() const { return is_fed() && !stopping_ && replica_.is_empty(); }
  [[nodiscard]] bool awaits_receipt(std::uint64_t number) const { return elsewhere_.awaits_receipt(number); }
  /// Lets another lead, sees what is under way to its end, and calls `stopped`.
  void stop(std::function<void()> stopped);

 private:
  /// What is not done in this time after stop() is left undone.
  static constexpr std::uint64_t stop_ms_max = 3000;
  static constexpr std::uint64_t between_reminders_ms = 1'000;
  /// A newcomer that is not level by then asks anew how far it has to come.
  static constexpr std::uint64_t newcomer_ms_max = 60'000;

  void send(replication::message what) override;
  void serve(request_forwarder::request what);
  void on_content(node_id from, replication::body what);
  void on_content(node_id from, frames::ask what);
  void on_content(node_id from, frames::look what);
  void on_content(node_id from, frames::answer what);
  void on_content(node_id from, frames::cursor what);
  void on_content(node_id, frames::snapshot what) { replica_.receive(std::move(what)); }
  void on_content(node_id from, frames::ask_end what);
  void on_content(node_id from, const frames::ask_closed& request);
  void on_content(node_id, frames::end what);
  void on_content(node_id from, frames::feed what);
  void on_content(node_id from, const frames::lead_notice& what) { replica_.on_lead_notice(from, what.able); }
  // Of the founding: for the node, not for its shards.
  void on_content(node_id, const frames::welcome&) {}
  void on_content(node_id, const frames::ask_charter&) {}
  // The links take it apart.
  void on_content(node_id, const frames::beat&) {}
  void on_content(node_id, const frames::gossip&) {}
  void on_content(node_id, const frames::closed&) {}
  void on_content(node_id, const frames::interest&) {}
  void on_content(node_id, const frames::ephemeral&) {}
  void on_content(node_id, const frames::subscribe&) {}
  void on_content(node_id, const frames::call&) {}
  void on_content(node_id, const frames::reply&) {}
  void on_content(node_id, const frames::known_members&) {}
  /// Why a request of another node is not for this shard, here and now.
  result<void> admit(const entity_key& who);
  void answer(node_id to, std::uint64_t number, frames::outcome outcome);
  void tell_leader();
  void settle(std::uint32_t revision);
  void ask_for_end(std::uint64_t number);
  void on_end(std::uint64_t number, storage::log_index committed);
  /// Of the leader: a follower learns how far the log is committed now, and not with the next heartbeat.
  void tell_committed(node_id to);
  /// See prompt_commit.hpp.
  void announce_when_committed(admitted_command& command);
  void announce_commit(node_id to);
  void help_newcomer();
  void tell_whether_able(node_id to, bool able);
  void remind_leader();
  void withdraw_if_quarantined();
  /// Applies the verdict of the clock supervisor.
  void check_clock();
  void go_on_stopping();
  // feeds/shard_member_feed.cpp
  feed_subscriber::environment feed_environment();
  /// How far the node's event log has the shard.
  [[nodiscard]] storage::log_index applied() const;
  void note_placement(const members::state& cluster);
  void apply_part(frames::feed_part part);
  void quarantine_feed();
  bool should_release();
  bool try_hold();
  void update_holding();
  void show_feed();
  void tick_feed();
  void on_source_lost(node_id peer);
  void view_elsewhere(admitted_view view);
  /// Something waits for ticks.
  void expect_ticks() { around_.standing.resting.store(false, std::memory_order_relaxed); }

  const storage::shard_id shard_;
  const cluster_place place_;
  const environment around_;
  storage::cursor_writer cursors_{*around_.store.log,
                                  [this] { return std::max(place_.stamps.clock().latest(), around_.time.now()); }};
  peer_cursors peer_cursors_{*around_.store.log, cursors_, shard_};
  shard_holdings::shard_state& holding_ = place_.log.holdings()[shard_];
  feed_subscriber feed_{feed_environment()};
  bool is_partial_ = false, is_settled_ = true, is_wanted_here_ = false;  ///< as the membership says
  bool has_substitute_ = false;  ///< this node counts as lost, and gets the shard back once that has ended
  bool has_lost_feed_ = false;
  std::uint64_t feed_epoch_ = 0, led_at_ms_ = 0, drop_question_at_ms_ = 0;
  std::optional<std::uint64_t> drop_question_;
  std::optional<std::pair<std::uint64_t, storage::log_index>> length_question_;  ///< with the feed's index at the time
  shard_replica replica_;
  replica_reconciler seats_;
  request_forwarder elsewhere_;
  level_watch level_;
  shard* served_ = nullptr;
  std::function<void()> stopped_;
  bool stopping_ = false, in_heartbeat_ = false, asked_for_newcomer_ = false, late_tick_posted_ = false;
  std::uint64_t stop_until_ms_ = 0;
  bool clock_skewed_ = false, clock_trusted_ = true;
  std::uint64_t clock_handover_at_ms_ = 0;
  std::map<node_id, std::uint64_t> told_able_at_ms_;    ///< over the link that there is now
  std::map<node_id, storage::log_index> owed_commits_;  ///< to followers that do not have that batch yet
};

}  // namespace bv::runtime
