#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/schema/cluster/frames.hpp"
#include "runtime/cluster/cluster_status.hpp"
#include "runtime/cluster/interconnect.hpp"
#include "runtime/cluster/standby_heartbeat.hpp"
#include "runtime/integrity/log_integrity.hpp"
#include "runtime/integrity/replica_verifier.hpp"
#include "runtime/note.hpp"
#include "runtime/order/stamp_tracker.hpp"
#include "runtime/replication/log_repair.hpp"
#include "runtime/replication/raft_group.hpp"
#include "runtime/shards/shard.hpp"
#include "runtime/shards/shard_log.hpp"

namespace bv::runtime {

/// How a shard of a cluster stands, as this node knows. Written by the shard's actor; threads: any may read.
struct shard_standing {
  std::atomic<std::uint64_t> leader{0};  ///< node id; 0: nobody is known to lead
  std::atomic<bool> serving{false};      ///< this node leads, and has taken in all that came before
  std::atomic<std::uint64_t> term{0}, committed{0};
  std::atomic<std::uint64_t> taken_in{0};  ///< committed batches that took effect here
  std::atomic<bool> repairing{false};      ///< batches of its log are corrupt: it takes no part until they are repaired
  std::atomic<bool> resting{false};        ///< nothing goes on, and a tick now and then is enough
  /// Since when nobody leads it whom this node can ask, in nanoseconds of its clock; 0: somebody does.
  std::atomic<std::int64_t> leaderless_since{0};
  std::atomic<std::uint64_t> led_term{0};        ///< the latest term with a known leader
  std::atomic<std::uint64_t> leader_changes{0};  ///< the number of such terms after the first
  standby_heartbeat standby;

  /// What the leader knows of the group's other members; empty elsewhere.
  [[nodiscard]] std::vector<follower_status> followers() const {
    const std::lock_guard lock(mutex_);
    return followers_;
  }
  void set_followers(std::vector<follower_status> seen) {
    const std::lock_guard lock(mutex_);
    followers_ = std::move(seen);
  }

 private:
  mutable std::mutex mutex_;
  std::vector<follower_status> followers_;
};

/// How a shard's group came into being.
struct group_beginning {
  replication::configuration founders;
  /// Who had the log before there was a group; 0: all began with an empty one. What that log says of clusters
  /// of its own past is void: whoever keeps members of the cluster in it must begin anew with these founders.
  node_id history;
};

/// One shard's replica on this node: brings the group's log and the shard together.
///
///     following ──leads, all before is taken in, facts are level──→ serving ──is to hand over──→ draining
///         ↑──────────────────────── another leads ────┴───────────────────────────┘
///
/// What is committed takes effect here once, in order: by the shard's own pipeline while it serves, else read from the
/// group's memory or, if that forgot it, from the journal in the background.
///
/// If batches of the log turn out to be corrupt, when they are needed or because the
/// whole log is read again and again, slowly, then this node leaves the group until
/// it has repaired them with what the others have, and begins anew as after a restart.
///
/// If its log differs from the majority's, it is quarantined: it leaves the group for good, and keeps its log.
///
/// All members run on the shard's actor.
class shard_replica final : public shard_log, private replication::group_listener {
 public:
  struct environment {
    storage::store& store;
    replication::group_host& host;
    replication::transport& peers;
    const note_handler& notes;
    flight_recorder& flight;
    shard_standing& standing;
    stamp_tracker& stamps;
    log_integrity& integrity;
    /// Whether this shard serves here, or who leads, has changed.
    std::function<void()> moved;
    /// Sends to the shard's actor at another node.
    std::function<void(node_id, const frames::content&)> tell;
    /// That node's log has another history.
    std::function<void(node_id)> on_peer_differs;
    /// Makes the node's event log use this copy, if it does not yet. False if the copy lacks something.
    std::function<bool()> try_hold;
    /// All batches up to the index have taken effect.
    std::function<void(storage::log_index)> on_applied;
  };
  shard_replica(storage::shard_id shard, node_id self, environment around, const replication::group_options& options);

  /// Whom the log belongs to; before start().
  void attach(shard& served) { served_ = &served; }
  /// `beginning`: none if this node is no founder and waits to be made a member. `started` is called
  /// when all that was known to be committed has taken effect; of a newcomer, after on_level().
  void start(const std::optional<group_beginning>& beginning, std::function<void(result<void>)> started);

  /// `may_rest`: every node of the cluster understands what an idle group says to the others.
  void tick(bool may_rest);
  void receive(replication::message what);
  /// Before each message that the group sends.
  void publish_term() const {
    if (group_) around_.stamps.set_term(shard_, group_->term());
  }
  /// The leader took it; kept until its batch is taken in.
  void receive(frames::snapshot what);
  /// Its log was empty and comes from others: it serves nobody until somebody says that it is level.
  [[nodiscard]] bool joining() const { return joining_; }
  void on_level();
  void on_durable(storage::log_index index) {
    if (group_) group_->on_durable(index);
  }
  void on_journal_failed(const error& why) { group_ ? group_->on_journal_failed(why) : fail(why); }
  /// As the journal's listener is told.
  void on_corruption(storage::log_index index, const error& why);

  /// Requests are for the shard here; else for leader(), or for nobody yet.
  [[nodiscard]] bool serving() const { return role_ == role::serving; }
  /// It leads, and all of before is committed and has taken effect,
  /// so it can say how far the shard is; whether it serves or not.
  [[nodiscard]] bool knows_end() const;
  [[nodiscard]] node_id leader() const { return feed_ ? feed_->leader : leader_; }
  /// Whether frames reach it.
  [[nodiscard]] bool reaches(node_id peer) const { return reached_.contains(peer); }
  /// What was known to be committed when start() was called has taken effect.
  [[nodiscard]] bool level_once() const { return level_once_; }

  /// Committed batches that took effect here.
  [[nodiscard]] storage::log_index taken_in() const { return taken_in_; }

  /// Lets `to` lead, once what is under way is committed; nothing if this node does not lead.
  void hand_over(node_id to);
  /// Who is nearest to being able to lead instead; 0 if this node does not lead, or nobody can.
  [[nodiscard]] node_id heir() const;
  [[nodiscard]] bool handing_over() const { return role_ == role::draining || heir_.value > 0; }
  /// Who should lead if all is well; null id: anybody.
  void prefer(node_id leader) { preferred_ = leader; }
  [[nodiscard]] bool is_preferred() const { return preferred_ == self_; }
  /// The group is being changed: the leadership stays meanwhile, if nothing forces it to move.
  void on_changing(bool now) { changing_ = now; }
  /// Whether frames reach `peer`; `able`: it may be given the lead without saying so.
  void on_link(node_id peer, bool up, bool able);
  /// A node that can be reached has said nothing for so long, though it should.
  void on_silence(node_id of, std::uint64_t silent_ms);
  /// Whether it should be given the lead, as it says on the link that there is.
  void on_lead_notice(node_id peer, bool able);
  /// What decisions look up was level with the cluster: this node may serve from now on.
  void on_facts_level();
  /// It begins to serve only while node time is trusted.
  void on_clock_trusted(bool trusted) {
    const bool was_trusted = clock_trusted_;
    clock_trusted_ = trusted;
    if (trusted && !was_trusted) serve_when_level();
  }

  [[nodiscard]] replication::group_status status() const {
    return group_ ? group_->status() : replication::group_status{};
  }
  /// Only while the log is not being repaired; so always while it serves.
  [[nodiscard]] replication::raft_group& group() { return *group_; }
  /// Its group is steady, and a follower has few batches to apply, all of them in memory.
  [[nodiscard]] bool is_steady() const;
  [[nodiscard]] bool repairing() const { return repair_ != nullptr; }
  [[nodiscard]] bool rests() const {
    return group_ && group_->rests() && role_ != role::draining && heir_.value == 0 && !needs_verification_ticks();
  }

  // For a node that does not hold the shard (feeds/shard_replica_drop.cpp).
  struct feed_status {
    node_id leader;
    storage::log_index applied;
  };
  /// While there is a feed, leader() and the shard's standing are those of the feed.
  void show_feed(std::optional<feed_status> feed);
  [[nodiscard]] node_id raft_leader() const { return leader_; }
  [[nodiscard]] bool has_begun() const { return has_begun_; }
  [[nodiscard]] bool leads() const { return leads_ || role_ != role::following; }
  /// Both by the newest configuration in this log.
  [[nodiscard]] bool votes() const;
  [[nodiscard]] bool is_member() const;
  /// Its log is empty, and nothing is under way.
  [[nodiscard]] bool is_empty() const { return group_ && begun_ && group_->next_index().value <= 1; }
  /// Whether drop_copy() may be called.
  [[nodiscard]] bool has_copy() const;
  /// Removes the log and the entity index in the background. The group had no seat for this node at `excluded_at`.
  void drop_copy(storage::log_index excluded_at);

  // shard_log
  [[nodiscard]] log_place next() const override;
  [[nodiscard]] storage::log_index committed() const override { return committed_; }
  void append(shared_bytes batch, storage::event_offset next_offset) override;
  void on_snapshot(const entity_key& of, const storage::snapshot& taken) override;
  [[nodiscard]] bool alone() const override { return false; }
  void confirm(std::function<void(result<void>)> done) override;
  [[nodiscard]] staleness how_stale() const override;

 private:
  enum class role : std::uint8_t { following, serving, draining };

  /// What takes effect in one turn of the actor: others shall run as well.
  static constexpr std::size_t batches_per_turn_max = 64;
  static constexpr std::size_t page_bytes = std::size_t{1} << 20;
  /// Of snapshots whose batches are not taken in yet; beyond it they are dropped: the next one of the entity will do.
  static constexpr std::size_t snapshot_bytes_max = std::size_t{32} << 20;
  /// What a leader does not finish in this time is left to the next one, with its outcome unknown.
  static constexpr std::uint64_t drain_ms_max = 1000;
  /// What was sent to a node may not have got there if its link was lost so soon after.
  static constexpr std::uint64_t under_way_ms_max = 2000;
  /// How often it looks whether another should lead.
  static constexpr std::uint64_t between_preferences_ms = 2000;
  /// A preferred leader that lacks no more than this gets the rest while it takes over.
  static constexpr std::uint64_t entries_behind_max = 64;

  // group_listener
  void on_committed(storage::log_index index) override;
  void on_leader(storage::term_number term, storage::log_index next) override;
  void on_follower(replication::server_id leader) override;
  void on_control_entry() override;
  void on_log_truncated(storage::log_index) override {}
  void on_configuration(const replication::configuration& members, storage::log_index, bool) override;
  void on_configuration_append() override;
  void on_feed_failed(replication::server_id follower, const error& why) override;
  void on_conflict(storage::log_index index) override {
    if (verifier_) verifier_->on_conflict(index);
  }
  void on_disk_stalled() override;
  void on_failed(const error& why) override;
  void on_woken() override { around_.standing.resting.store(false, std::memory_order_relaxed); }

  void continue_drop();
  void make_group();
  void begin();
  result<void> begin_group();
  void repair(const error& why);
  [[nodiscard]] std::vector<node_id> others() const;
  [[nodiscard]] std::string name() const { return "shard " + std::to_string(shard_.value); }
  static error leadership_lost();
  void on_repaired(const result<std::uint64_t>& outcome);
  void look_at_log();
  void start_verifier();
  void verify();
  [[nodiscard]] bool needs_verification_ticks() const;
  void quarantine();
  void start_quarantined(storage::log_index committed);
  void give_up_leadership();
  void answer(node_id from, replication::mend_request what);
  void take_in();
  void read_on();
  result<void> take(storage::log_index index, shared_bytes batch);
  taken_snapshots snapshots_of(storage::log_index index);
  void serve_when_level();
  void stop_serving(const error& why);
  void go_on_draining();
  void look_for_preferred();
  void look_at_followers();
  void fail(const error& why);
  void fail_unless_repaired(const error& why);
  /// If it is not what was published last.
  void note_leadership() const;
  void publish();
  void on_return(node_id peer);
  [[nodiscard]] bool may_lead(node_id who) const { return able_.contains(who); }

  const storage::shard_id shard_;
  const node_id self_;
  const environment around_;
  const replication::group_options options_;
  std::unique_ptr<replication::raft_group> group_;   ///< null while the log is being repaired, or quarantined
  std::unique_ptr<replication::log_repair> repair_;  ///< null while it is not
  std::unique_ptr<replica_verifier> verifier_;       ///< null unless the group has started
  std::optional<group_beginning> beginning_;         ///< none: it was let in later
  shard* served_ = nullptr;
  role role_ = role::following;
  bool leads_ = false;    ///< the group says so
  bool reading_ = false;  ///< a page of the journal is under way
  bool failed_ = false;
  bool joining_ = false;
  bool changing_ = false;
  bool facts_level_ = false;
  bool clock_trusted_ = true;
  node_id leader_;
  node_id preferred_, heir_;
  std::uint64_t drain_until_ms_ = 0, preference_at_ms_ = 0;
  storage::log_index last_at_preference_;  ///< the log's end when the preferred node was last considered
  std::set<node_id> reached_, able_;
  std::map<node_id, std::uint64_t> lost_at_ms_;  ///< of nodes that are not reached any more
  std::vector<node_id> members_;                 ///< of the group, when the log began to be repaired
  bool begun_ = false;                           ///< the shard knows where its log stands
  bool repaired_nothing_ = false;                ///< it was told of corruption, and the whole log had none
  bool looking_ = false;
  bool has_begun_ = false, waits_to_drop_ = false;
  std::optional<feed_status> feed_;
  bool quarantined_ = false, disputed_ = false;
  std::uint64_t give_up_at_ms_ = 0, give_up_attempts_ = 0;
  std::uint64_t look_at_ms_ = 0;
  storage::log_index committed_, taken_in_;
  /// Where the shard goes on once the group did not take a batch, until it stops serving. None of it gets into the
  /// log: it is decided on what will not be there, and would else take the place of the batch that was refused.
  std::optional<storage::log_index> refused_next_;
  storage::log_index level_at_;  ///< started_ waits until this has taken effect
  bool level_once_ = false;
  std::function<void(result<void>)> started_;
  std::map<storage::log_index, taken_snapshots> snapshots_;
  std::size_t snapshot_bytes_ = 0;
};

}  // namespace bv::runtime
