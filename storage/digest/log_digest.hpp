#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "storage/batch.hpp"
#include "storage/journal.hpp"

namespace bv::storage {

/// A hash of what retention and erasure preserve of a batch: its term, index, offsets and stamp.
/// Of a range record, that of its last batch.
std::uint64_t fingerprint_of(const batch_reader& batch);

/// Identifies a batch and the log that ends with it. A fingerprint or digest of 0 is unknown.
struct digest_point {
  log_index index;
  term_number term;
  std::uint64_t fingerprint = 0;
  std::uint64_t digest = 0;  ///< the sum of the fingerprints of batches 1 to `index`
};

/// Whether two points of one index prove that the logs differ.
bool points_differ(const digest_point& first, const digest_point& second);

/// The point of `index`, computed backwards from the `later` one. The batches between them must be committed. The
/// digest is unknown if they are too many, or have been merged. Blocks on the disk. Errors: the journal's.
result<digest_point> read_digest_point(journal& log, shard_id shard, log_index index, const digest_point& later);

/// The digests of a shard's log at its recent and uncommitted batches. One thread.
class log_digest {
 public:
  static constexpr std::size_t committed_points_max = 2048;
  /// A start reads the batches after the last checkpoint, if they are at most this many.
  static constexpr std::uint64_t start_batches_max = 1024;

  log_digest(journal& log, shard_id shard) : log_(log), shard_(shard) {}

  /// Call it once, then append() the batches after `committed`. Errors: the journal's.
  result<void> start(log_index committed);
  /// `batch` is verified, and follows the last one. A range record replaces all points by that of its last batch.
  void append(bytes_view batch);
  void truncate(log_index from);
  /// Forgets old points, and sometimes writes a checkpoint.
  void commit(log_index through);

  [[nodiscard]] log_index last() const { return points_.empty() ? log_index{} : points_.back().index; }
  /// Nothing if the batch is too old, or not in the log.
  [[nodiscard]] std::optional<digest_point> at(log_index index) const;
  /// The point of `index`, or the oldest one if that is later. Nothing if the batch is not in the log.
  [[nodiscard]] std::optional<digest_point> at_or_after(log_index index) const;

  /// Without a recent checkpoint, digests are unknown until the old batches have been passed to catch_up().
  [[nodiscard]] bool is_complete() const { return prefix_next_ == origin_; }
  [[nodiscard]] log_index catch_up_from() const { return prefix_next_; }
  /// Whether start() left the digest incomplete because of a corrupt batch.
  [[nodiscard]] bool found_corruption() const { return found_corruption_; }
  /// `page` starts at catch_up_from(). Writes a checkpoint, so that a restart continues after it.
  result<void> catch_up(const std::vector<log_entry>& page);

 private:
  static constexpr std::uint64_t checkpoint_batches = 256;
  static constexpr std::size_t checkpoint_size_bytes = std::size_t{256} << 10;

  result<void> load_checkpoint(log_index committed);
  void move_origin();
  void write_checkpoint(const digest_point& point);
  result<std::vector<log_entry>> read_if_intact(log_index from, std::size_t size_bytes_max);

  journal& log_;
  const shard_id shard_;
  std::deque<digest_point> points_;  ///< without gaps; their digests omit the batches before origin_
  log_index origin_{1};
  log_index prefix_next_{1};
  std::uint64_t prefix_digest_ = 0;  ///< of the batches before prefix_next_
  log_index committed_, checkpoint_;
  std::size_t bytes_since_checkpoint_ = 0;
  bool found_corruption_ = false;
};

}  // namespace bv::storage
