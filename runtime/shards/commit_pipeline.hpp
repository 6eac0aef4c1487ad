#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "runtime/entities/entity.hpp"
#include "runtime/gateway.hpp"
#include "runtime/limits.hpp"
#include "runtime/log/recent_batches.hpp"
#include "runtime/metrics.hpp"
#include "runtime/shards/shard_log.hpp"
#include "storage/batch.hpp"

namespace bv::runtime {

/// An answer that is known and may not leave yet.
struct withheld_receipt {
  receipt_handler handler;
  result<receipt> answer;
  timestamp admitted, deadline;
  bool leaves_at_append = false;
};
struct withheld_view {
  view_handler handler;
  entity_view answer;
  timestamp admitted, deadline;
};

/// What a batch did to one entity: the last of its records in the batch counts.
struct touched_entity {
  entity* who = nullptr;
  std::uint64_t version_before = 0, version = 0;
  timestamp wake_before, wake_after;
  std::uint32_t records = 0;
  std::optional<storage::snapshot> taken;
  bool states = false;          ///< one of the records holds its whole state
  bool companion_told = false;  ///< of all these records, before the commit
  bool is_first = false;        ///< the entity has no record in an earlier batch
};

/// Gets an error if the batch that it has waited for is dropped.
using release_handler = std::function<void(const result<void>&)>;

/// A batch on its way to the disk, with all that waits for it.
struct pipelined_batch {
  committed_batch written;  ///< complete once the batch is sealed
  std::vector<touched_entity> touched;
  std::vector<withheld_receipt> receipts;
  std::vector<withheld_view> views;
  std::vector<release_handler> on_release;  ///< see companion_host.cpp; bounded by the calls that sagas have open
  std::vector<counter*> counts;             ///< each gets one more at the commit
  timestamp sealed_at;
  std::int64_t record_count = 0;
  std::size_t views_size_bytes = 0;  ///< of the states in `views`
};

/// The shard's side of its log. Records gather in an open batch; the batch is sealed and handed to the log when
/// the mailbox has run dry, as long as few batches are under way; else it goes on growing until one of
/// them is committed. So a lone command is written at once, and under load batches get as large as the disk is slow.
///
///     add() → open batch → seal() → in flight → take_committed() → answers leave
///
/// Belongs to the shard's actor.
class commit_pipeline {
 public:
  /// Gives the stamp of a batch that is sealed at the given wall time.
  using stamper = std::function<timestamp(timestamp)>;

  commit_pipeline(shard_log& log, const limits& bounds, shard_metrics& measured, stamper stamp);

  /// Adds a record of `who` to the open batch and returns the batch's index. `record.previous` is filled in here.
  storage::log_index add(entity& who, storage::record_view record, std::span<const storage::event_view> events);

  /// Attaches a snapshot to the entity's record that was just added.
  void attach_snapshot(const entity& who, bytes data);

  /// True if everything up to `index` is committed.
  [[nodiscard]] bool committed(storage::log_index index) const { return index <= committed_; }
  /// True if the batch at `index` has been handed to the log.
  [[nodiscard]] bool appended(storage::log_index index) const { return !open_ || index < open_->waiting.written.index; }
  [[nodiscard]] storage::log_index committed_index() const { return committed_; }

  /// Of the newest batch with a record, which may be open. If all are committed, committed_index().
  [[nodiscard]] storage::log_index last_index() const {
    return open_ ? open_->waiting.written.index : in_flight_.empty() ? committed_ : in_flight_.back().written.index;
  }

  /// Holds an answer back until `index`, which must not be committed.
  void withhold(storage::log_index index, withheld_receipt answer);
  void withhold(storage::log_index index, withheld_view answer);
  void withhold(storage::log_index index, counter& total) { batch_at(index).counts.push_back(&total); }
  void withhold(storage::log_index index, release_handler action) {
    batch_at(index).on_release.push_back(std::move(action));
  }

  /// False once the withheld views hold `withheld_states_bytes_max`. Each has its own copy of a state.
  [[nodiscard]] bool has_room_for_view() const;
  static constexpr std::size_t withheld_states_bytes_max = std::size_t{16} << 20;

  [[nodiscard]] bool open_is_empty() const { return !open_; }
  /// Null if no batch is open.
  [[nodiscard]] pipelined_batch* open() { return open_ ? &open_->waiting : nullptr; }
  /// The open batch has a record of the entity.
  [[nodiscard]] bool holds(const entity& who) const { return open_ && who.touched_in == open_->waiting.written.index; }
  [[nodiscard]] bool open_is_full() const;
  [[nodiscard]] bool may_seal() const;
  /// Closes the open batch, which the caller must append to the log at once. Null if there is none.
  [[nodiscard]] pipelined_batch* seal(timestamp now);

  /// The batches up to `index`, in order; they are no longer in flight.
  std::vector<pipelined_batch> take_committed(storage::log_index index);

  /// Keeps the memory of a finished batch's lists for a later batch.
  void recycle(pipelined_batch& finished);

  /// Everything that is not committed, the open batch included, after the journal failed.
  std::vector<pipelined_batch> take_all();

  /// Calls `visit` for every batch that is not committed, oldest first.
  void for_each(const std::function<void(pipelined_batch&)>& visit);

  /// Whether `predicate` is true of every batch that is not committed. It gets the batch and its size in bytes.
  template <class Predicate>
  [[nodiscard]] bool all_of(const Predicate& predicate) const {
    for (const auto& batch : in_flight_)
      if (!predicate(batch, batch.written.data->size())) return false;
    return !open_ || predicate(open_->waiting, open_->builder.size_bytes());
  }

  /// Goes on after the log's end, wherever that is by now. Must be idle.
  void resume();

  [[nodiscard]] bool idle() const { return in_flight_.empty() && open_is_empty(); }

 private:
  struct open_batch {
    explicit open_batch(const log_place& at);
    storage::batch_builder builder;
    pipelined_batch waiting;
    storage::term_number term;
  };

  open_batch& opened();
  pipelined_batch& batch_at(storage::log_index index);

  shard_log& log_;
  const limits& bounds_;
  shard_metrics& measured_;
  const stamper stamp_;
  storage::log_index committed_;
  std::deque<pipelined_batch> in_flight_;  ///< ascending, not without gaps
  std::optional<open_batch> open_;         ///< with a record at least
  std::vector<pipelined_batch> spares_;    ///< with empty lists; see recycle()
};

}  // namespace bv::runtime
