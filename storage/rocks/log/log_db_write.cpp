// How a commit reaches the journal's database, and the disk.
#include "base/mutation.hpp"
#include "storage/rocks/files/rewrite.hpp"
#include "storage/rocks/files/wal.hpp"
#include "storage/rocks/log_db.hpp"
#include "storage/rocks/log_keys.hpp"
#include "storage/rocks/status.hpp"

namespace bv::storage {
namespace {

bool mostly_garbage(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* batches) {
  constexpr std::uint64_t garbage_bytes_min = std::uint64_t{8} << 20;
  rocksdb::ColumnFamilyMetaData files;
  db.GetColumnFamilyMetaData(batches, &files);
  std::uint64_t total_bytes = 0, garbage_bytes = 0;
  for (const auto& file : files.blob_files) {
    total_bytes += file.total_blob_bytes;
    garbage_bytes += file.garbage_blob_bytes;
  }
  return garbage_bytes >= garbage_bytes_min && garbage_bytes > total_bytes / 2;
}

}  // namespace

void log_db::begin() {
  pending_.Clear();
  pending_.PutLogData(encode_sync_mark(synced_.load()));
}

void log_db::put_batch(shard_id shard, log_index index, bytes_view data) {
  mark_format_for(data);
  pending_.Put(batches_, batch_key(shard, index), rocksdb::Slice(data.data(), data.size()));
}

void log_db::put_hard_state(shard_id shard, const hard_state& state) {
  bytes value;
  put_fixed(value, state.term.value);
  put_fixed(value, state.vote);
  pending_.Put(meta_, meta_key('h', shard), value);
}

void log_db::put_cursor(std::string_view subscription, shard_id shard, event_offset offset) {
  if (offset.value == 0) return erase_cursor(subscription, shard);
  bytes value;
  put_fixed(value, offset.value);
  pending_.Put(meta_, meta_key('c', shard, subscription), value);
}

void log_db::erase_cursor(std::string_view subscription, shard_id shard) {
  pending_.Delete(meta_, meta_key('c', shard, subscription));
}

void log_db::erase_from(shard_id shard, log_index from) {
  pending_.DeleteRange(batches_, batch_key(shard, from), batch_key(shard, format_mark_index));
  if (from > compacted(shard)) return;
  const log_index last{from.value - 1};
  // If the block is corrupt, the log then lacks its last batches, which every read reports.
  if (const auto split = block_at(shard, last); last.value > 0 && split && (*split)->last() > last)
    for (const auto& [index, data] : (*split)->entries)
      if (index <= last) put_batch(shard, index, data);
  set_compacted(shard, last);
}

void log_db::drop_before(shard_id shard, log_index old_first, log_index first) {
  bytes value;
  put_fixed(value, first.value);
  pending_.Put(meta_, meta_key('p', shard), value);
  pending_.DeleteRange(batches_, batch_key(shard, old_first), batch_key(shard, first));
}

result<void> log_db::write(bool sync) {
  rocksdb::WriteOptions options;
  options.sync = sync && !mutated("write-not-synced");
  const auto before = db_->GetLatestSequenceNumber();
  const auto status = db_->Write(options, &pending_);
  if (status.ok() || mutated("write-error-ignored")) {
    if (sync) synced_ = db_->GetLatestSequenceNumber();
    if (status.ok()) tracker_->on_commit(options.sync);
    return {};
  }
  auto why = to_error(status, "can't write the journal");
  if (auto cut = cut_wal_after(folder_, before, access_); !cut)
    why.message += "; what was being written may or may not be there at the next start (" + describe(cut.error()) + ")";
  return failure(std::move(why));
}

result<void> log_db::sync() {
  const auto written = db_->GetLatestSequenceNumber();
  const auto committed = tracker_->committed();
  BV_TRY(sync_wal(folder_, access_.seam));
  tracker_->require(committed);
  auto known = synced_.load();
  while (known < written && !synced_.compare_exchange_weak(known, written)) {
  }
  return {};
}

result<void> log_db::flush() {
  BV_TRY(sync());
  return checked(db_->Flush({}, {batches_, meta_}), "can't flush the journal");
}

result<void> log_db::with_files(const std::function<result<void>(const std::vector<live_file>&)>& take) {
  return with_live_files(*db_, access_.cipher.get(), [&](const std::vector<live_file>& files) -> result<void> {
    // RocksDB lists the write-ahead logs that it finds, so a deleted one would leave a gap.
    if (const auto lost = tracker_->find_lost(); !lost.empty()) return failure(lost.front().problem);
    return take(files);
  });
}

result<void> log_db::reclaim(shard_id shard, log_index until) {
  const auto from = batch_key(shard, log_index{}), end = batch_key(shard, until);
  const rocksdb::Slice low(from), high(end);
  return compact_keys(&low, &high);
}

result<void> log_db::reclaim_all() { return compact_keys(nullptr, nullptr); }

/// Only keys are merged: a file of batches goes once none of them is the newest in its place.
result<void> log_db::compact_keys(const rocksdb::Slice* from, const rocksdb::Slice* until) {
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = false;
  BV_TRY(checked(db_->CompactRange(options, batches_, from, until), "can't reclaim dropped batches"));
  return mostly_garbage(*db_, batches_) ? rewrite_blobs() : result<void>{};
}

/// A blob file has batches of all shards, and one that stays keeps the whole file. This copies those that stay, which
/// costs less than writing the garbage did.
result<void> log_db::rewrite_blobs() {
  BV_TRY(read_all_batches());
  return checked(rewrite_all_files(*db_, batches_), "can't reclaim dropped batches");
}

std::uint64_t log_db::free_bytes() const {
  std::uint64_t size_bytes = 0;
  return env_->GetFreeSpace(folder_, &size_bytes).ok() ? size_bytes : ~std::uint64_t{0};
}

/// The flush ends the write-ahead log, which may have the old bytes too.
result<void> log_db::scrub() {
  BV_TRY(flush());
  BV_TRY(checked(check_space_for_rewrite(*db_, batches_), "can't rewrite the journal"));
  BV_TRY(checked(rewrite_all_files(*db_, meta_), "can't rewrite the cursors"));
  return rewrite_blobs();
}

}  // namespace bv::storage
