#pragma once

#include <rocksdb/db.h>

#include <atomic>
#include <cstdint>
#include <string>

namespace bv::storage {

inline constexpr std::uint64_t rewrite_reserve_bytes = std::uint64_t{64} << 20;

/// Fails unless a copy of the files' live data leaves a reserve for the writes that continue during a rewrite.
inline rocksdb::Status check_space_for_copy(const rocksdb::ColumnFamilyMetaData& files, std::uint64_t free_bytes,
                                            std::uint64_t reserve_bytes_min = rewrite_reserve_bytes) {
  std::uint64_t needed_bytes = files.size;
  for (const auto& blobs : files.blob_files) needed_bytes += blobs.total_blob_bytes - blobs.garbage_blob_bytes;
  needed_bytes += needed_bytes / 10 + reserve_bytes_min;
  if (free_bytes >= needed_bytes) return rocksdb::Status::OK();
  return rocksdb::Status::NoSpace(std::to_string(needed_bytes) + " free bytes are needed, but there are " +
                                  std::to_string(free_bytes));
}

/// Passes if the file system does not report its free space.
inline rocksdb::Status check_space_for_rewrite(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family,
                                               std::uint64_t reserve_bytes_min = rewrite_reserve_bytes) {
  std::uint64_t free_bytes = 0;
  if (!db.GetEnv()->GetFreeSpace(db.GetName(), &free_bytes).ok()) return rocksdb::Status::OK();
  rocksdb::ColumnFamilyMetaData files;
  db.GetColumnFamilyMetaData(family, &files);
  return check_space_for_copy(files, free_bytes, reserve_bytes_min);
}

/// Rewrites every file of a column family, blob files included, without overwritten values and deleted keys.
/// `blob_share` limits that to the oldest blob files.
inline rocksdb::Status rewrite_all_files(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, double blob_share = 1,
                                         std::atomic<bool>* is_cancelled = nullptr) {
  rocksdb::CompactRangeOptions options;
  options.canceled = is_cancelled;
  options.exclusive_manual_compaction = false;
  // RocksDB may move a file out of level 0 without rewriting it. It forces a rewrite only in the lower levels.
  rocksdb::ColumnFamilyMetaData files;
  db.GetColumnFamilyMetaData(family, &files);
  if (files.levels.front().files.size() == files.file_count)
    if (auto moved = db.CompactRange(options, family, nullptr, nullptr); !moved.ok()) return moved;
  options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForce;
  options.blob_garbage_collection_policy = rocksdb::BlobGarbageCollectionPolicy::kForce;
  options.blob_garbage_collection_age_cutoff = blob_share;
  return db.CompactRange(options, family, nullptr, nullptr);
}

}  // namespace bv::storage
