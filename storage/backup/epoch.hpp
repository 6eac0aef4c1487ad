// A restore discards the end of the log, so offsets are assigned a second time. The restore epoch tells the two uses
// apart: it is 0 until the first restore, and then the time of the latest restore in milliseconds.
//
// The epoch is stored in the high bits of the Raft term. Every batch already carries its term, terms never decrease,
// and replication spreads them, so all nodes agree on the epoch of every event and the data format stays the same.
#pragma once

#include <cstdint>
#include <mutex>
#include <vector>

#include "base/time.hpp"
#include "storage/journal.hpp"

namespace bv::storage {

/// The low bits of a term count the elections within an epoch.
inline constexpr unsigned election_bits = 20;
/// Larger than anything that elections alone can reach.
inline constexpr std::uint64_t restore_epoch_min = std::uint64_t{1} << 40;

constexpr std::uint64_t epoch_of(term_number term) {
  const auto epoch = term.value >> election_bits;
  return epoch >= restore_epoch_min ? epoch : 0;
}

/// The term as it is shown to operators.
constexpr std::uint64_t term_within_epoch(term_number term) { return term.value - (epoch_of(term) << election_bits); }

/// The term with which all shards continue after a restore at `now`. `highest` is the highest term in the backup.
term_number term_after_restore(term_number highest, timestamp now);

/// The highest term that a shard's batches or hard state contain.
term_number stored_term(journal& log, shard_id shard);

/// For a cursor of a restore that this log does not descend from. Where the two logs diverge is unknown.
error foreign_epoch(std::uint64_t epoch);

/// Finds the boundaries between the epochs of a journal, which must outlive it. Threads: any.
class epoch_index {
 public:
  epoch_index(journal& log, std::uint16_t shard_count);

  [[nodiscard]] std::uint64_t current() const;
  /// The offset of the shard's last event of `epoch` or earlier. Reads the disk once for each boundary.
  /// Error `bad_cursor` if no shard has a batch of that epoch.
  result<event_offset> end_of(shard_id shard, std::uint64_t epoch);

 private:
  struct boundary {
    shard_id shard;
    std::uint64_t epoch_before = 0, epoch_after = 0;
    event_offset last_before;
  };

  result<boundary> boundary_after(shard_id shard, std::uint64_t epoch);

  journal& log_;
  const std::uint16_t shard_count_;
  const std::uint64_t epoch_at_start_;
  std::mutex mutex_;
  std::vector<boundary> boundaries_;
};

}  // namespace bv::storage
