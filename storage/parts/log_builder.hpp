#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "storage/backup/walk.hpp"
#include "storage/store.hpp"

namespace bv::storage {

/// Writes a new log database from batches, in compressed blocks. It never reads a batch back, so the caller may move
/// the files of flushed batches away. One thread. Errors: those of log_db.
class log_builder {
 public:
  /// `options.folder` has no log yet.
  static result<std::unique_ptr<log_builder>> create(const store_options& options);

  /// Checks that the entries are intact and continue the shard, and shows each to `see`. Error `journal_corrupt`.
  result<void> append(shard_id shard, std::span<const log_entry> entries,
                      const std::function<void(const batch_reader&)>& see = {});
  result<void> put_cursors(std::span<const stored_cursor> cursors);

  [[nodiscard]] shard_extent extent(shard_id shard) const { return shards_.at(shard.value).walk.extent(); }
  /// Of all blocks so far.
  [[nodiscard]] std::uint64_t written_bytes() const { return written_bytes_; }
  /// Its bounds are not kept current.
  [[nodiscard]] log_db& database() { return *log_; }

 private:
  struct shard_state {
    explicit shard_state(shard_id shard) : walk(shard, {}) {}
    shard_walk walk;
    std::uint64_t digest = 0;  ///< as a compressed block stores it
  };

  explicit log_builder(std::unique_ptr<log_db> log);

  std::unique_ptr<log_db> log_;
  std::deque<shard_state> shards_;
  std::uint64_t written_bytes_ = 0;
};

}  // namespace bv::storage
