#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "runtime/log/retention.hpp"
#include "runtime/read_models/page_rows.hpp"
#include "runtime/read_models/stamp_merge.hpp"
#include "runtime/shard_rows/table_shards.hpp"
#include "storage/table.hpp"

namespace bv::runtime {

class pending_events;

/// One table being computed from the log: the rows, and how far each shard was read. Belongs to one actor.
class projection_track {
 public:
  struct environment {
    const projection& rules;
    event_log& log;
    const hybrid_clock& clock;
    std::size_t unwritten_rows_max;
    /// Applies an event with `rules`; does not throw.
    std::function<result<void>(const logged_event&, projection_rows&)> apply;
    /// Whether an event that could not be applied is to be skipped.
    std::function<bool(const logged_event&)> skips;
    /// Has advance() called again. Threads: any.
    std::function<void()> wake = {};
    /// Set for a tagged table (shard_rows/tagged_rows.hpp), which reads only the shards that the node holds.
    std::optional<per_shard_rows> layout = {};
    /// The shards of a new tagged table are served while it is being filled, as those of any other table are.
    bool starts_ready = false;
  };

  struct outcome {
    bool more = false;                   ///< advance() should be called again at once
    std::optional<timestamp> waits_for;  ///< the time that has to be closed before the next event
    /// The table has every event before this one, and nothing of this one.
    std::optional<std::pair<failed_event, error>> failed;
    bool pending = false;  ///< the page is with a remote handler; nothing has changed
  };

  static result<std::unique_ptr<projection_track>> open(storage::table_store& tables, std::string table_name,
                                                        environment around);

  /// Applies about a page of the events stamped up to `closed`, and shows its rows to readers atomically.
  /// If the buffer of unwritten rows is full, it is flushed first.
  result<outcome> advance(timestamp closed, std::size_t page_size_bytes_max);
  /// Applies about a page of pending events, each only after the log's events that existed when it was first seen, because
  /// those include its causes. An event that fails is left out: it fails again when it arrives through the log.
  /// Returns whether it should be called again at once.
  bool apply_pending(const pending_events& pending);
  [[nodiscard]] storage::event_offset pending_applied() const { return pending_applied_; }
  /// Calls projection::remove_expired_run() for each run. Returns whether a row has changed.
  result<bool> forget(std::span<const expired_run> runs);
  /// Writes the rows and cursors of all applied pages atomically.
  result<void> flush();
  [[nodiscard]] bool has_unwritten_rows() const { return rows_->row_count() > 0; }

  /// Includes the unwritten rows.
  [[nodiscard]] std::shared_ptr<storage::table> table() const { return rows_; }
  [[nodiscard]] const std::string& table_name() const { return name_; }
  [[nodiscard]] const log_cursor& cursors() const { return cursors_; }
  /// Offsets of all shards together.
  [[nodiscard]] std::uint64_t through() const { return total_of(cursors_); }
  /// In a tagged table only the ready shards count.
  [[nodiscard]] bool has_reached(const log_cursor& target) const;
  /// Null unless the table is tagged.
  [[nodiscard]] const table_shards* shards() const { return shards_ ? &*shards_ : nullptr; }
  /// As storage::table::reclaim_space().
  result<void> reclaim_space() { return stored_->reclaim_space(); }
  /// The read model needs causal order, and the table was computed in another: by a version without stamps, or while
  /// such a version was in the cluster.
  [[nodiscard]] bool misordered() const { return causal_ && misordered_; }

 private:
  /// Events of all shards that may have been passed over since the cursors were last written: a start reads them again.
  /// A dormant read model adds those since its last turn (log_waker.hpp).
  static constexpr std::uint64_t unwritten_events_max = 5'000;
  static constexpr std::size_t pending_page_events_max = 256;
  static constexpr std::size_t cache_size_bytes_max = std::size_t{8} << 20;
  static constexpr std::size_t unwritten_bytes_max = std::size_t{16} << 20;

  projection_track(std::string name, std::shared_ptr<storage::table> table, environment around);

  result<void> load();
  bool follow_held_shards(table_shards::state arrived);
  result<outcome> advance_tagged(table_shards& shards, std::size_t page_size_bytes_max);
  result<void> remove_leaving_shards(table_shards& shards);
  result<outcome> advance_page(timestamp closed, std::size_t page_size_bytes_max);
  /// Calls `use` with the rows as the handlers see them during an event of `shard`.
  template <class Use>
  result<void> with_handler_rows(page_rows& rows, storage::shard_id shard, const Use& use) const;
  result<outcome> apply(stamp_merge::step step, const remote_page* computed);
  result<void> open_remote_page(const stamp_merge::step& step);
  result<outcome> advance_remote_page();
  void check_order(const borrowed_event& event);
  void commit(page_rows& rows);
  void put_cursors(page_rows& rows);

  std::string name_;
  const std::shared_ptr<row_buffer> rows_;
  std::shared_ptr<storage::table> stored_;  ///< behind the buffer and the cache
  const environment around_;
  const bool causal_;
  stamp_merge merge_;
  log_cursor cursors_;
  log_cursor committed_;              ///< what the cursor rows say
  std::uint64_t stored_through_ = 0;  ///< through() when any cursors were last put into the table
  order_key greatest_;                ///< of the applied events
  bool misordered_ = false;
  std::optional<table_shards> shards_;
  bool is_filling_turn_ = false;  ///< ready and filling shards take turns, so that old events do not delay new ones
  logged_event event_;            ///< the one being applied; a member, so that its memory is reused
  /// The step that a remote read model is computing. Neither the merge nor the table moves meanwhile.
  stamp_merge::step remote_step_;
  std::vector<logged_event> remote_events_;
  std::unique_ptr<remote_page> remote_page_;
  /// Not stored: after a start, all pending events are applied again.
  storage::event_offset pending_applied_, pending_seen_;
  log_cursor pending_causes_;  ///< the log's end when `pending_seen_` was read
};

}  // namespace bv::runtime
