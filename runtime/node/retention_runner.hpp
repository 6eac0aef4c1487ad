#pragma once

#include <atomic>
#include <caf/actor.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "runtime/clock.hpp"
#include "runtime/cluster/features.hpp"
#include "runtime/log/subscription.hpp"
#include "runtime/mailed_actor.hpp"
#include "runtime/node/committed_log.hpp"
#include "runtime/node/retention_pass.hpp"
#include "runtime/note.hpp"
#include "runtime/stored_data/erasure_pass.hpp"
#include "runtime/stored_data/expiry_pass.hpp"
#include "runtime/stored_data/replica_reports.hpp"

namespace bv::runtime {

class gathering;
class shard;

/// Ends the logs of a node as its rules say: goes through shards
/// and rules one after the other, a page at a time, then rests.
///
///     next place → size → (if led here) states → drop → … → space given back → rest
///
/// Deleted entities are one more place in each shard. A round that has erased some ends by rewriting the store's files.
/// Idempotency keys and finished saga runs have places of their own (expiry/retention_runner_expiry.cpp).
/// A shard that the node does not hold has only the place of deleted entities (expiry/retention_runner_remote.cpp).
///
/// What touches the disk runs on `background`, an actor that takes
/// background_work. Runs on CAF's scheduler; takes run_action.
class retention_runner final : public mailed_actor {
 public:
  /// A read model that says which events to keep: projection::holds().
  struct holder {
    std::shared_ptr<const projection> rules;
    std::shared_ptr<const projection_view> view;
  };
  struct environment {
    storage::store& store;
    committed_log& log;
    const runtime::clock& time;  // qualified: CAF actors have a clock() of their own
    std::vector<caf::actor> shards;
    caf::actor background;
    std::span<const std::shared_ptr<event_handler>> handlers;  ///< records wait for them
    const feature_gate* features;                              ///< of the cluster; null if the node is alone
    const note_handler& notes;
    retention_options wanted;
    contract_list erasable;
    gateway& entities;
    std::vector<holder> holders;
    std::vector<caf::actor> read_models;  ///< their runners
    const limits& bounds;
    const aggregate_type* run_type;           ///< that of saga runs; null if the node has none
    std::vector<caf::actor> run_read_models;  ///< the runners of the per-shard ones that follow it
    std::function<bool()> clock_allows_deletion = [] { return true; };
    event_log* subscribed_log = &log;  ///< as the handlers read it
    shard_calls* calls = nullptr;      ///< null if the node is alone
  };

  retention_runner(caf::actor_config& config, environment around);
  caf::behavior make_behavior() override;
  /// Delayed mail may keep this object alive for a while, and the shards with it.
  void on_exit() override {
    around_.shards.clear();
    around_.read_models.clear();
    around_.run_read_models.clear();
    following_.reset();
  }

 private:
  /// Others shall run as well, and the disk serve them.
  static constexpr duration between_pages = std::chrono::milliseconds{5};
  /// Until states that were asked for are committed.
  static constexpr duration between_looks = std::chrono::milliseconds{100};
  static constexpr duration flush_wait_max = std::chrono::seconds{5};
  /// So much may lie about before files are gone through for it.
  static constexpr std::uint64_t unclaimed_bytes_max = std::uint64_t{64} << 20;
  static constexpr duration unclaimed_time_max = std::chrono::hours{24};

  /// A shorter pause between two rounds never counts as an outage.
  static constexpr duration outage_min = std::chrono::minutes{10};

  enum class task : std::uint8_t { rule, erasure, keys, run_horizon, run_rows, run_records };
  /// A task in one shard.
  struct place {
    storage::shard_id shard;
    retention_rule rule;
    bool has_entities = false;  ///< once true, it is not checked again
    retention_meter meter = {};
    task does = task::rule;
    std::deque<horizon_record> horizons = {};
  };

  void rest();
  void begin_round();
  void begin_holds();
  void await_holders();
  /// In the background.
  result<void> read_holds();
  void begin_places();
  /// Has all read models write their rows. Runs `then` here, with false after an error or after `flush_wait_max`.
  void flush_read_models(std::function<void(bool flushed)> then);
  void begin_place();
  void measure();
  void go_on();
  void next();
  void on_states(const retention_step& seen);
  void drop();
  /// Runs a step of the current pass in the background, then `then` here unless it failed.
  void step(std::function<result<retention_step>()> work, std::function<void(const retention_step&)> then);
  void end_round();
  void scrub();
  void end_scrub(const result<void>& done);
  /// From that shard on.
  void reclaim(std::uint16_t shard);
  void in_background(std::function<void()> work);
  /// Runs `action` here, after `delay`.
  void later(duration delay, std::function<void()> action);
  void stumble(const error& why);
  void send_to_shard(std::function<void(shard&)> task_of_shard);
  /// Runs `then` here, `delay` after that many writes have succeeded. After a failure, the next place begins.
  std::shared_ptr<gathering> gather_writes(std::size_t count, duration delay, std::function<void()> then);

  void check_steadiness();
  /// In the background.
  result<void> read_run_limit();
  void begin_expiry();
  void expire_keys(timestamp moment);
  void look_at_runs();
  void list_runs();
  void drop_runs();
  void fetch_runs(const std::set<entity_key>& runs);
  /// Has the read models remove the pass's runs. Runs `then` here, unless that failed.
  void remove_run_rows(std::function<void()> then);

  void watch_departures();
  /// At the start of a round. Forgets what is cached of the shards that have come or gone.
  void note_held_shards();
  /// Whether the node has held the shard since the start of the round. Threads: any.
  [[nodiscard]] bool holds(storage::shard_id shard) const;
  [[nodiscard]] bool is_erasure_due();
  void gather_remote_lag();
  void begin_remote_erasure();
  void find_remote_deletions(storage::event_offset after, bool has_deletions);
  void finish_remote_deletions();

  environment around_;
  std::vector<log_follower> followers_;  ///< the handlers, then this round's holds
  bool holders_current_ = false;
  const std::size_t shard_count_;
  std::vector<place> places_;
  std::size_t at_ = 0;                    ///< place of this round
  bool over_limit_ = false;               ///< the type of that place
  std::optional<retention_pass> pass_;    ///< of that place
  std::optional<erasure_pass> erasure_;   ///< of that place, if it erases
  std::vector<erasure_pass> unscrubbed_;  ///< of this round
  timestamp next_erasure_;                ///< rewriting the files is expensive, so deletions are collected until then
  std::uint64_t dropped_bytes_ = 0, unclaimed_bytes_ = 0;
  timestamp unclaimed_since_;

  std::optional<retention_rule> run_rule_;
  std::optional<expiry_pass> expiry_;      ///< of the current place
  std::optional<timestamp> steady_since_;  ///< every check since then has found the node current
  timestamp checked_at_, next_key_expiry_;
  bool is_steady_ = false, keys_are_due_ = false;     ///< in this round
  std::optional<timestamp> runs_expire_until_;        ///< in this round; nothing: no horizon moves
  std::vector<storage::event_offset> searched_;       ///< by handler and shard: no event up to there is pending
  std::atomic<bool> has_unflushed_removals_ = false;  ///< of read models' rows

  std::optional<replica_reports> reports_;                             ///< nothing if the node is alone
  std::vector<bool> is_held_ = std::vector<bool>(shard_count_, true);  ///< at the start of the round
  const std::shared_ptr<std::vector<std::atomic<bool>>> has_left_ =
      std::make_shared<std::vector<std::atomic<bool>>>(shard_count_);
  std::shared_ptr<void> following_;
  subscription_lag remote_lag_;
  /// Of this round: shards with deleted entities that are due, and the offsets up to which they were searched.
  std::vector<std::pair<storage::shard_id, storage::event_offset>> remote_deletions_;
};

}  // namespace bv::runtime
