// Drops whole shards, and estimates their sizes. A blob file has batches of all shards, so the space of a dropped one
// is free only after the others have been copied out. That happens for a few files at a time, oldest first, because the
// disk may have no room for a second copy of the log.
#include <algorithm>

#include "storage/rocks/bounded_iterator.hpp"
#include "storage/rocks/files/rewrite.hpp"
#include "storage/rocks/log_db.hpp"
#include "storage/rocks/log_keys.hpp"
#include "storage/rocks/status.hpp"

namespace bv::storage {
namespace {

constexpr const char* reclaim_mark_key = "r";
/// Garbage of up to 1/32 of the files stays, because freeing it would copy 31 times as much.
constexpr std::uint64_t garbage_share_divisor = 32;
constexpr std::uint64_t reclaim_step_bytes_max = std::uint64_t{1} << 30;
/// For the appends during a step.
constexpr std::uint64_t reclaim_reserve_bytes = std::uint64_t{8} << 20;
constexpr std::uint64_t size_samples_max = 32;

/// Oldest first.
std::vector<rocksdb::BlobMetaData> blob_files_of(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family) {
  rocksdb::ColumnFamilyMetaData files;
  db.GetColumnFamilyMetaData(family, &files);
  std::ranges::sort(files.blob_files, {}, &rocksdb::BlobMetaData::blob_file_number);
  return std::move(files.blob_files);
}

/// The number of the newest file with garbage; 0 if a rewrite is not worth its cost.
std::uint64_t last_file_to_rewrite(const std::vector<rocksdb::BlobMetaData>& files) {
  std::uint64_t total_bytes = 0, garbage_bytes = 0, last = 0;
  for (const auto& file : files) {
    total_bytes += file.total_blob_bytes;
    garbage_bytes += file.garbage_blob_bytes;
    if (file.garbage_blob_bytes > 0) last = file.blob_file_number;
  }
  return garbage_bytes > total_bytes / garbage_share_divisor ? last : 0;
}

/// How many of the oldest files the next step rewrites; 0 if there is no room for one.
std::size_t files_in_step(const std::vector<rocksdb::BlobMetaData>& files, std::uint64_t last,
                          std::uint64_t free_bytes) {
  std::size_t count = 0;
  for (std::uint64_t size_bytes = 0; count < files.size() && files[count].blob_file_number <= last; ++count) {
    size_bytes += files[count].total_blob_bytes - files[count].garbage_blob_bytes;
    if (2 * size_bytes + reclaim_reserve_bytes > free_bytes || (count > 0 && size_bytes > reclaim_step_bytes_max))
      break;
  }
  return count;
}

}  // namespace

void log_db::drop_shard(shard_id shard) {
  set_bounds(shard, {});
  erase_from(shard, log_index{1});
  pending_.Delete(meta_, meta_key('p', shard));
  pending_.Put(meta_, reclaim_mark_key, "");
  mark_format();
}

bool log_db::has_dropped_shards() const {
  std::string value;
  return db_->Get({}, meta_, reclaim_mark_key, &value).ok();
}

void log_db::forget_dropped_shards() { pending_.Delete(meta_, reclaim_mark_key); }

result<void> log_db::reclaim_dropped_shards(std::atomic<bool>& is_stopping) {
  BV_TRY(flush());  // ends the write-ahead log, which has the batches too
  rocksdb::CompactRangeOptions keys_only;
  keys_only.exclusive_manual_compaction = false;
  keys_only.canceled = &is_stopping;
  BV_TRY(checked(db_->CompactRange(keys_only, batches_, nullptr, nullptr), "can't compact the journal"));
  auto files = blob_files_of(*db_, batches_);
  const auto last = last_file_to_rewrite(files);
  if (last == 0) return {};
  BV_TRY(read_all_batches(&is_stopping));
  // Each step removes at least the oldest file, and new files have higher numbers.
  for (auto steps = files.size(); steps > 0 && !files.empty() && files.front().blob_file_number <= last; --steps) {
    const auto count = files_in_step(files, last, free_bytes());
    if (count == 0) return checked(rocksdb::Status::NoSpace("no room to copy a file"), "can't rewrite the journal");
    const auto share = std::min(1.0, (static_cast<double>(count) + 0.5) / static_cast<double>(files.size()));
    BV_TRY(checked(rewrite_all_files(*db_, batches_, share, &is_stopping), "can't rewrite the journal"));
    files = blob_files_of(*db_, batches_);
  }
  return {};
}

result<void> log_db::read_all_batches(const std::atomic<bool>* is_stopping) {
  auto reading = walk_options();
  reading.fill_cache = false;
  const std::unique_ptr<rocksdb::Iterator> batch(db_->NewIterator(reading, batches_));
  for (batch->SeekToFirst(); batch->Valid(); batch->Next())
    if (is_stopping && *is_stopping)
      return failure(error_kind::unavailable, "journal_closed", "the journal was closed");
  return checked(batch->status(), "can't read the batches that stay");
}

/// RocksDB's estimates leave out blob files. An index in the middle of each of a few equal parts stands for its part.
std::uint64_t log_db::estimate_size_bytes(shard_id shard) const {
  const auto known = bounds(shard);
  if (known.last < known.first) return 0;
  const auto count = known.last.value - known.first.value + 1;
  const auto samples = std::min(count, size_samples_max);
  const auto at = iterate(shard);
  double sum_bytes = 0;
  for (std::uint64_t i = 0; i < samples; ++i) {
    at->Seek(batch_key(shard, log_index{known.first.value + (2 * i + 1) * count / (2 * samples)}));
    if (!at->Valid()) continue;
    const auto last = index_in_key(at->key().ToStringView()).value;
    const auto size_bytes = at->value().size();
    at->Prev();
    const auto before = at->Valid() ? index_in_key(at->key().ToStringView()).value : known.first.value - 1;
    sum_bytes += static_cast<double>(size_bytes) / static_cast<double>(last - before);
  }
  return static_cast<std::uint64_t>(sum_bytes * static_cast<double>(count) / static_cast<double>(samples));
}

}  // namespace bv::storage
