#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "storage/store.hpp"

namespace bv::storage {

/// What the data files of a store hold, from RocksDB's metadata. Write-ahead logs are not included.
struct store_sizes {
  unsigned data_format = 0;        ///< as stored_data_format()
  std::uint64_t batch_bytes = 0;   ///< of log/
  std::uint64_t cursor_bytes = 0;  ///< of log/: cursors, their history, and votes
  /// Of log/: replaced batches that a compaction has found, in files that have not been rewritten yet.
  std::uint64_t unreclaimed_bytes = 0;
  std::uint64_t entity_bytes = 0;      ///< of derived/: the entity index, snapshots and timers
  std::uint64_t all_tables_bytes = 0;  ///< of derived/
  /// By table: its part of the files, and its rows that are still only in memory.
  std::map<std::string, std::uint64_t> table_bytes;
};

/// The oldest data format that describes what the store holds; 0 for a store in memory.
unsigned stored_data_format(store& opened);

/// Reads the memtables and a few index blocks per table, and writes nothing. Blocks. A store in memory has no files, so
/// all its sizes are 0. Errors: those of reading a table.
result<store_sizes> measure_store(store& measured);

/// Of a shard's batches as they are stored, from a sample. Blocks. 0 for a store in memory.
std::uint64_t estimate_log_bytes(store& measured, shard_id shard);

}  // namespace bv::storage
