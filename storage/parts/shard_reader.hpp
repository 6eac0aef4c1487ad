#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "storage/journal.hpp"

namespace bv::storage {

/// Consecutive cursors of one shard, by name.
struct cursor_page {
  std::uint64_t node = 0;  ///< that has read them; 0 for this one
  std::vector<stored_cursor> cursors;
};

/// The logs and cursors of all shards, on this node or on others. Two calls may read different replicas, whose logs
/// differ only by retention. Blocks. Threads: any. Errors: those of the journal; `shard_unavailable`.
class shard_reader {
 public:
  virtual ~shard_reader() = default;
  /// Sets at least `last` and `last_offset`. They include all that this node knows to be committed and durable.
  virtual result<log_bounds> bounds(shard_id shard) = 0;
  /// As journal::read().
  virtual result<std::vector<log_entry>> read(shard_id shard, log_index from, std::size_t size_bytes_max) = 0;
  /// The first `count_max` whose names follow `after`.
  virtual result<cursor_page> cursors(shard_id shard, const std::string& after, std::size_t count_max) = 0;
};

/// Reads a journal that has every shard, and that must outlive it.
class journal_reader final : public shard_reader {
 public:
  explicit journal_reader(journal& log) : log_(log) {}
  result<log_bounds> bounds(shard_id shard) override { return log_.bounds(shard); }
  result<std::vector<log_entry>> read(shard_id shard, log_index from, std::size_t size_bytes_max) override {
    return log_.read(shard, from, size_bytes_max);
  }
  result<cursor_page> cursors(shard_id shard, const std::string& after, std::size_t count_max) override;

 private:
  journal& log_;
};

/// A shard's cursors that mean the same on every node, all from one replica. The history is read last, so it has every
/// move that the other cursors show. More errors: `shard_unavailable` if the replica changes again and again.
result<std::vector<stored_cursor>> read_portable_cursors(shard_reader& source, shard_id shard, bool with_history);

}  // namespace bv::storage
