#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "storage/rocks/files/file_system.hpp"
#include "storage/rocks/files/inventory.hpp"

namespace bv::storage {

/// Makes the write-ahead log in `folder` fit for a strict open, which finds no more damage in it: a torn tail
/// is cut at the last whole write, with a line to `on_note`; damage in front of writes that were acknowledged
/// is `journal_corrupt` with the file and the byte. What is left is durable when it returns.
result<void> repair_wal(const std::string& folder, const file_access& with,
                        const std::function<void(const std::string&)>& on_note, const file_sizes& required = {});

/// Error `journal_corrupt` if bytes that the inventory requires are damaged. Changes nothing.
result<void> check_wal(const std::string& folder, const file_access& with, const file_sizes& required);

/// Durably discards everything from the first damaged or missing write on, even if it was acknowledged.
result<void> cut_wal_at_loss(const std::string& folder, const file_access& with, const file_sizes& required);

/// Durably removes every write after RocksDB's `sequence` from the write-ahead log: what failed must not come
/// back at the next start. The database must not write any more.
result<void> cut_wal_after(const std::string& folder, std::uint64_t sequence, const file_access& with);

/// Makes durable what was written to the log without sync. In place of RocksDB's SyncWAL, which
/// aborts the process if a write has failed, and may do so before who called it can know. Any thread.
result<void> sync_wal(const std::string& folder, disk* seam);

/// What the journal puts in front of each of its writes: everything up to `sequence` was durable when the
/// write was made. So a whole write proves that damage before it is not the trace of a power cut.
bytes encode_sync_mark(std::uint64_t sequence);

}  // namespace bv::storage
