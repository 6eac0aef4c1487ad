#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <vector>

#include "storage/journal.hpp"

namespace bv::runtime {

struct integrity_status {
  std::uint64_t shards_diverged = 0;  ///< quarantined replicas
  std::uint64_t feeds_diverged = 0;   ///< those of them that are feeds
  std::uint64_t shards_disputed = 0;  ///< replicas that differ from a peer, while neither is quarantined
  std::uint64_t shards_damaged = 0;   ///< logs with a corrupt batch and no peer to repair it
  std::uint64_t digests_pending = 0;
  std::uint64_t scrubbed_batches = 0, scrub_passes = 0;
};

/// If the shard's replica is quarantined: the last batch that it had committed.
result<std::optional<storage::log_index>> read_quarantine(storage::journal& log, storage::shard_id shard);
/// Error `replica_diverged` if a replica is quarantined.
result<void> check_not_quarantined(storage::journal& log, std::uint16_t shard_count);

/// What a node knows about the integrity of its logs. Quarantines, damage and the scrub's position are stored in the
/// journal's cursors. Threads: any.
class log_integrity {
 public:
  log_integrity(storage::journal& log, std::uint16_t shard_count);

  /// Whether any replica is quarantined. The node's read models may then be wrong, so it serves and leads nothing.
  [[nodiscard]] bool is_quarantined() const { return is_quarantined_.load(); }
  /// Error `replica_diverged` (unavailable) if it is.
  [[nodiscard]] result<void> check() const;
  /// Calls `handler` with that error: now if it applies, and after each quarantine(). Before the node starts.
  void on_quarantine(std::function<void(const error&)> handler);
  /// Takes effect even if it cannot be stored. Waits for the disk. Errors: the journal's.
  result<void> quarantine(storage::shard_id shard, storage::log_index committed);
  /// The same until the next start, for a feed with events that the replicas have lost. Error `feed_diverged`.
  result<void> quarantine_feed(storage::shard_id shard);

  void set_verification(storage::shard_id shard, bool is_disputed, bool is_digest_pending);

  /// Verifies the checksums of the next batches, and starts again after the last. Waits for the disk.
  result<storage::log_survey> scrub(storage::shard_id shard, std::size_t size_bytes_max);
  /// Records a corrupt batch until scrub() or a start finds it intact. False if the shard already has one.
  bool record_damage(storage::shard_id shard, storage::log_index index);

  [[nodiscard]] integrity_status status() const;

  /// Held while the shard's files are rewritten or removed: a step of retention must not bring back a removed copy.
  [[nodiscard]] std::unique_lock<std::mutex> lock_files(storage::shard_id shard) const {
    return std::unique_lock(shards_[shard.value].files);
  }

 private:
  struct shard_state {
    std::atomic<bool> is_quarantined{false}, is_disputed{false}, is_digest_pending{false}, has_lost_feed{false};
    std::atomic<std::uint64_t> damaged_index{0};
    mutable std::mutex files;
  };
  void recheck_damage(storage::shard_id shard);

  storage::journal& log_;
  std::vector<shard_state> shards_;
  std::atomic<bool> is_quarantined_{false};
  std::atomic<std::uint64_t> scrubbed_batches_{0}, scrub_passes_{0};
  std::function<void(const error&)> on_quarantine_;
};

}  // namespace bv::runtime
