// Keys, by their first byte:
//   e {shard BE16} {entity}            {version varint, last index varint, wake i64}
//   s {shard BE16} {entity}            {version varint, index varint, snapshot}
//   t {shard BE16} {due BE64} {entity} nothing
//   h, l                               see waypoints.cpp, state_places.cpp
//   w {shard BE16}                     {through u64}
//   a {shard BE16}                     {index of the newest snapshot u64}
//   n {table name}                     {table number u32}
//   d {table number BE32} {key}        {value}
//   o                                  identity of the log
//   g                                  {generation u64}, see rocks_store.cpp
//   c                                  {last table number u32}
//   r                                  nothing; keys of a dropped shard may be left under range deletions
#include "storage/rocks/derived_db.hpp"

#include <rocksdb/listener.h>

#include <algorithm>

#include "storage/coding.hpp"
#include "storage/rocks/background_watch.hpp"
#include "storage/rocks/bounded_iterator.hpp"
#include "storage/rocks/files/file_system.hpp"
#include "storage/rocks/files/rewrite.hpp"
#include "storage/rocks/options.hpp"
#include "storage/rocks/status.hpp"

namespace bv::storage {
namespace {

constexpr char applied_mark = 'w', snapshot_mark = 'a';
constexpr const char* dropped_mark_key = "r";

bytes mark_key(char kind, shard_id shard) {
  bytes key(1, kind);
  put_key16(key, shard.value);
  return key;
}

void put_mark_of(rocksdb::WriteBatch& batch, char kind, shard_id shard, log_index index) {
  bytes value;
  put_fixed(value, index.value);
  batch.Put(mark_key(kind, shard), value);
}

}  // namespace

/// Follows RocksDB's background work.
class derived_db::listener final : public rocksdb::EventListener {
 public:
  explicit listener(derived_db& owner) : owner_(owner) {}

  void OnFlushBegin(rocksdb::DB*, const rocksdb::FlushJobInfo&) override {
    const std::shared_lock lock(owner_.hooks_mutex_);
    if (!owner_.hooks_.before_flush) return;
    if (const auto ready = owner_.hooks_.before_flush(); !ready && owner_.hooks_.on_failed)
      owner_.hooks_.on_failed(ready.error());
  }
  void OnFlushCompleted(rocksdb::DB*, const rocksdb::FlushJobInfo& info) override {
    owner_.flushed(info.largest_seqno);
  }
  void OnBackgroundError(rocksdb::BackgroundErrorReason, rocksdb::Status* status) override {
    owner_.failed(to_error(*status, "can't write the derived store"));
  }

 private:
  derived_db& owner_;
};

derived_db::derived_db(const store_options& options)
    : durable_(options.shards),
      reclaims_(reclaims_space(options)),
      reclaimer_([this](std::atomic<bool>& is_stopping) { return reclaim_dropped_shards(is_stopping); },
                 options.on_note) {}

derived_db::~derived_db() { reclaimer_.stop(); }

result<std::unique_ptr<derived_db>> derived_db::open(const std::string& folder, const store_options& how) {
  const file_access with{how.seam, how.cipher};
  BV_TRY(check_at_rest(folder, with.cipher.get()));
  std::unique_ptr<derived_db> opened(new derived_db(how));
  opened->env_ = make_env(with);
  auto options = derived_database_options(opened->env_.get());
  // What is not durable yet is replayed from the log.
  options.avoid_flush_during_shutdown = true;
  options.listeners.push_back(std::make_shared<listener>(*opened));
  watch_background(options, "derived", how.on_background);
  rocksdb::DB* db = nullptr;
  const auto status = rocksdb::DB::Open(options, folder, &db);
  if (status.IsCorruption())
    return failure(
        error_kind::internal, "derived_corrupt",
        "the derived store is damaged: " + status.ToString() + "; remove its directory to rebuild it from the log",
        folder);
  if (!status.ok())
    return failure(error_kind::unavailable, status.IsNoSpace() ? "disk_full" : "data_dir_unusable",
                   "can't open the derived store: " + status.ToString(), folder);
  opened->db_.reset(db);
  BV_TRY(opened->load_marks());
  return opened;
}

result<log_index> derived_db::load_mark(char kind, shard_id shard) {
  std::string value;
  const auto status = db_->Get({}, mark_key(kind, shard), &value);
  if (status.IsNotFound()) return log_index{};
  BV_TRY(checked(status, "can't read how far the log was applied"));
  return log_index{decoder(value).fixed<std::uint64_t>()};
}

result<void> derived_db::load_marks() {
  for (std::uint16_t i = 0; i < durable_.size(); ++i) {
    BV_ASSIGN(durable_[i], load_mark(applied_mark, shard_id{i}));
    BV_ASSIGN(const auto newest_snapshot, load_mark(snapshot_mark, shard_id{i}));
    ahead_.push_back(std::max(durable_[i], newest_snapshot));
  }
  std::string value;
  has_dropped_ = !db_->Get({}, dropped_mark_key, &value).IsNotFound();
  if (has_dropped_ && reclaims_) reclaimer_.request();
  return {};
}

result<void> derived_db::drop_shard(shard_id shard) {
  rocksdb::WriteBatch batch;
  for (const char kind : {'e', 'h', 'l', 's', 't'})
    batch.DeleteRange(mark_key(kind, shard), mark_key(kind, shard.next()));
  for (const char kind : {applied_mark, snapshot_mark}) batch.Delete(mark_key(kind, shard));
  batch.Put(dropped_mark_key, "");
  rocksdb::WriteOptions durably;
  durably.sync = true;
  const std::lock_guard dropping(dropping_);
  has_dropped_ = true;
  BV_TRY(write(batch, durably));
  if (reclaims_) reclaimer_.request();
  const std::lock_guard lock(mutex_);
  std::erase_if(marks_, [shard](const mark& pending) { return pending.shard == shard; });
  durable_.at(shard.value) = ahead_.at(shard.value) = {};
  return {};
}

rocksdb::ReadOptions derived_db::shard_walk_options() const {
  return has_dropped_ ? rocksdb::ReadOptions{} : walk_options();
}

/// Compacts all keys, because the shard's tables have been dropped too.
result<void> derived_db::reclaim_dropped_shards(std::atomic<bool>& is_stopping) {
  constexpr std::uint64_t reserve_bytes = std::uint64_t{8} << 20;
  constexpr const char* doing = "can't compact the derived store";
  BV_TRY(checked(check_space_for_rewrite(*db_, db_->DefaultColumnFamily(), reserve_bytes), doing));
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = false;
  options.canceled = &is_stopping;
  BV_TRY(checked(db_->CompactRange(options, nullptr, nullptr), doing));
  const std::lock_guard dropping(dropping_);
  if (reclaimer_.is_requested()) return {};
  rocksdb::WriteBatch batch;
  batch.Delete(dropped_mark_key);
  return write_ahead(batch);
}

void derived_db::set_hooks(hooks told) {
  const std::unique_lock lock(hooks_mutex_);
  hooks_ = std::move(told);
}

result<void> derived_db::write(rocksdb::WriteBatch& batch) {
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  return write(batch, options);
}

result<void> derived_db::write_ahead(rocksdb::WriteBatch& batch) { return write(batch, {}); }

result<void> derived_db::write(rocksdb::WriteBatch& batch, const rocksdb::WriteOptions& how) {
  auto written = checked(db_->Write(how, &batch), "can't write the derived store");
  if (written) return written;
  stuck_ = true;
  failed(written.error());
  return written;
}

result<void> derived_db::go_on() {
  if (!stuck_.exchange(false)) return {};
  auto resumed = checked(db_->Resume(), "can't write the derived store");
  if (!resumed) stuck_ = true;
  return resumed;
}

void derived_db::put_mark(rocksdb::WriteBatch& batch, shard_id shard, log_index through) {
  put_mark_of(batch, applied_mark, shard, through);
}

void derived_db::put_snapshot_mark(rocksdb::WriteBatch& batch, shard_id shard, log_index index) {
  put_mark_of(batch, snapshot_mark, shard, index);
}

void derived_db::marked(shard_id shard, log_index through) {
  // Read after the write: the number may be one of a later write, never of an earlier one.
  const auto sequence = db_->GetLatestSequenceNumber();
  const std::lock_guard lock(mutex_);
  if (sequence <= flushed_)
    durable_[shard.value] = through;
  else
    marks_.push_back({sequence, shard, through});
}

void derived_db::flushed(rocksdb::SequenceNumber through) {
  const std::lock_guard lock(mutex_);
  flushed_ = std::max(flushed_, through);
  for (; !marks_.empty() && marks_.front().sequence <= through; marks_.pop_front())
    durable_[marks_.front().shard.value] = marks_.front().through;
}

void derived_db::failed(const error& why) {
  const std::shared_lock lock(hooks_mutex_);
  if (hooks_.on_failed) hooks_.on_failed(why);
}

log_index derived_db::durable_through(shard_id shard) const {
  const std::lock_guard lock(mutex_);
  return durable_.at(shard.value);
}

result<void> derived_db::flush(bool wait) {
  rocksdb::FlushOptions options;
  options.wait = wait;
  options.allow_write_stall = true;
  const auto written = db_->GetLatestSequenceNumber();
  BV_TRY(checked(db_->Flush(options), "can't flush the derived store"));
  // RocksDB may return before its listener has heard of the flush.
  if (wait) flushed(written);
  return {};
}

result<std::string> derived_db::origin() {
  std::string name;
  const auto status = db_->Get({}, "o", &name);
  if (status.IsNotFound()) return std::string();
  BV_TRY(checked(status, "can't read which log this was derived from"));
  return name;
}

result<void> derived_db::set_origin(const std::string& log_identity) {
  rocksdb::WriteBatch batch;
  batch.Put("o", log_identity);
  // Before any snapshot: none may ever be taken for one of another log.
  rocksdb::WriteOptions options;
  options.sync = true;
  return write(batch, options);
}

}  // namespace bv::storage
