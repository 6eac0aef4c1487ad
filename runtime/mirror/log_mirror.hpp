#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "runtime/mirror/cut_applier.hpp"
#include "runtime/mirror/durable_cell.hpp"
#include "runtime/mirror/mirror.hpp"
#include "storage/backup/cursors.hpp"

namespace bv::runtime {

/// The mirror of a node. Callers verify and queue batches on their own threads. All that blocks runs on one actor, the
/// worker, which ends before this object does. Threads: any.
class log_mirror final : public mirror, private storage::journal_listener {
 public:
  struct environment {
    cut_applier::environment applied_to;
    durable_cell& cell;
    const note_handler& notes;
    /// Runs an action on the worker after a delay, which may be 0.
    std::function<void(duration, std::function<void()>)> schedule;
  };

  explicit log_mirror(environment around);
  ~log_mirror() override;

  /// Applies the stored cut, as far as the derived store lacks it. Error: `mirror_not_prepared`.
  void start(handler started);
  /// Fails all that waits. Calls `stopped` once the journal has reported on every staged batch.
  void stop(std::function<void()> stopped);

  /// Whether views are valid. Errors: `starting`, `region_catching_up`.
  [[nodiscard]] result<void> readable() const;
  /// Also fails after a disk error, although views are then still valid.
  [[nodiscard]] result<void> health() const;
  /// For the shard that serves the views.
  [[nodiscard]] shard_log& log_of(storage::shard_id shard) { return *shard_logs_[shard.value]; }
  [[nodiscard]] staleness how_stale(storage::shard_id shard) const;

  [[nodiscard]] std::vector<log_position> positions() const override;
  result<void> stage(storage::shard_id shard, std::vector<shared_bytes> batches, handler durable) override;
  void commit(mirror_cut next, handler applied) override;
  [[nodiscard]] log_cut applied() const override;
  [[nodiscard]] mirror_cut applied_with_cursors() const override;
  void when_applied(entity_key entity, std::uint64_t version, duration timeout, handler done) override;
  [[nodiscard]] std::uint64_t reduced_batches() const override { return reduced_batches_; }
  void set_connected(bool connected) override { connected_ = connected; }

 private:
  static constexpr std::size_t waiting_cuts_max = 1024;
  static constexpr std::size_t version_waits_max = 16'384;
  /// An entity that changes all the time gets one snapshot in this time.
  static constexpr duration snapshot_delay = std::chrono::seconds{1};
  /// Between two steps of snapshots, in which cuts are applied.
  static constexpr duration snapshot_pause = std::chrono::milliseconds{20};

  /// Batches from `first` on lack records, and the states that replace them end at `states`.
  struct dropped_range {
    storage::log_index first, states;
  };
  struct shard_state {
    log_position staged;
    storage::event_offset next_offset;
    storage::log_index durable;
    std::optional<dropped_range> dropped;
    std::deque<std::pair<storage::log_index, handler>> waiting;  ///< until that batch is durable
  };
  struct waiting_cut {
    mirror_cut value;
    handler done;
  };
  struct version_wait {
    entity_key entity;
    std::uint64_t version = 0;
    handler done;
  };
  struct checked_page;

  static result<checked_page> check_page(const std::vector<shared_bytes>& batches);
  /// Needs the lock.
  [[nodiscard]] result<void> check_cut(const mirror_cut& next) const;

  void on_durable(storage::shard_id shard, storage::log_index index) override;
  void on_failed(storage::shard_id shard, storage::log_index index, const error& why) override;

  // On the worker.
  result<void> load();
  void note_durable(storage::shard_id shard, storage::log_index index);
  void begin_cut();
  void continue_cut();
  void finish_cut();
  void write_cursors(const std::vector<storage::stored_cursor>& cursors);
  void snapshot_later(duration delay);
  void add_version_wait(version_wait wait, duration timeout);
  /// Calls its handler and returns true if the entity has the version.
  bool complete_if_applied(const version_wait& wait);
  void fail(const error& why);
  void reject_all(const error& why);
  void finish_stop();

  const environment around_;
  storage::journal& journal_;
  std::vector<std::unique_ptr<shard_log>> shard_logs_;
  std::atomic<std::uint64_t> reduced_batches_{0};
  std::atomic<bool> connected_{false};

  mutable std::mutex mutex_;        ///< guards the members down to `applied_`
  std::optional<error> rejection_;  ///< of every call
  std::optional<error> failure_;
  bool loaded_ = false;     ///< the stored cut is applied
  bool reseeding_ = false;  ///< the cut that is being applied lacks records before its states
  std::vector<shard_state> shards_;
  std::deque<waiting_cut> cuts_;
  mirror_cut applied_;

  // These belong to the worker.
  cut_applier applier_;
  std::optional<storage::cursor_writer> cursors_;
  mirror_cut target_;  ///< what the cell holds
  bool applying_ = false, cursors_moved_ = true, snapshots_scheduled_ = false, ended_ = false, journal_failed_ = false;
  std::vector<handler> cut_handlers_;  ///< of the cut that is being applied
  std::map<std::uint64_t, version_wait> version_waits_;
  std::uint64_t next_wait_ = 0;
  std::function<void()> stopped_;
};

}  // namespace bv::runtime
