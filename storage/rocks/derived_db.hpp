#pragma once

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "storage/rocks/files/file_system.hpp"
#include "storage/rocks/files/reclaimer.hpp"
#include "storage/store.hpp"

namespace bv::storage {

/// The database of everything derived, shared by the derived store and the tables. Most writes go into no write-ahead
/// log, and there is one column family: RocksDB flushes its memtables in order and never splits a write, so after a
/// crash it holds a prefix of those writes. Marks in them say how far each shard had come. What a replay of the log
/// can't bring back, snapshots, is written ahead, and may be ahead of the marks; a second mark says by how much.
///
/// Threads: any.
class derived_db {
 public:
  struct hooks {
    /// Called before anything is made durable: the log must be durable as far as it was applied.
    std::function<result<void>()> before_flush;
    /// Called when the database can write no more; maybe more than once.
    std::function<void(const error&)> on_failed;
  };

  /// Errors: `derived_corrupt`, `data_dir_unusable`.
  static result<std::unique_ptr<derived_db>> open(const std::string& folder, const store_options& how);
  ~derived_db();

  /// From here on flushes and failures are told. When it returns no earlier hook is running any more.
  void set_hooks(hooks told);

  rocksdb::DB& db() { return *db_; }
  /// Applied by all who write: there after a crash once it has been flushed.
  result<void> write(rocksdb::WriteBatch& batch);
  /// Through the write-ahead log, without waiting for the disk: there after the process has crashed.
  result<void> write_ahead(rocksdb::WriteBatch& batch);
  /// Adds to `batch` that the shard has come to `through`; call marked() when it is written.
  static void put_mark(rocksdb::WriteBatch& batch, shard_id shard, log_index through);
  void marked(shard_id shard, log_index through);
  /// Adds that there is a snapshot of the shard as of `index`.
  static void put_snapshot_mark(rocksdb::WriteBatch& batch, shard_id shard, log_index index);

  /// Removes the shard's keys and marks durably, and reclaims their space in the background. Nothing else may write
  /// the shard meanwhile.
  result<void> drop_shard(shard_id shard);
  /// For iterators over the keys of a shard: walk_options(), unless keys of a dropped shard may be left.
  [[nodiscard]] rocksdb::ReadOptions shard_walk_options() const;

  /// What the last start found, or a flush has made durable since.
  log_index durable_through(shard_id shard) const;
  /// Of the log up to there something was in the database when it was opened: durable_through, or further.
  log_index ahead_through(shard_id shard) const { return ahead_.at(shard.value); }

  /// After a write that failed RocksDB takes no other until it is told to go on, and it goes on if there is room again.
  result<void> go_on();
  /// Makes all that was written durable; returns at once if `wait` is false.
  result<void> flush(bool wait);

  /// The tables count their puts and removals here, because a table may outlive its table_store.
  std::atomic<std::uint64_t>& table_rows_written() { return table_rows_written_; }

  /// Which log this was derived from; empty in a new database.
  result<std::string> origin();
  result<void> set_origin(const std::string& log_identity);

 private:
  class listener;
  explicit derived_db(const store_options& options);
  result<void> reclaim_dropped_shards(std::atomic<bool>& is_stopping);
  void flushed(rocksdb::SequenceNumber through);
  void failed(const error& why);
  result<void> load_marks();
  result<log_index> load_mark(char kind, shard_id shard);
  result<void> write(rocksdb::WriteBatch& batch, const rocksdb::WriteOptions& how);

  struct mark {
    rocksdb::SequenceNumber sequence;
    shard_id shard;
    log_index through;
  };

  std::shared_mutex hooks_mutex_;  ///< shared while a hook runs
  hooks hooks_;
  mutable std::mutex mutex_;
  rocksdb::SequenceNumber flushed_ = 0;
  std::deque<mark> marks_;  ///< not durable yet; a flush of 64 MiB or of what the derived store counts ends them
  std::vector<log_index> durable_;
  std::vector<log_index> ahead_;
  std::atomic<bool> stuck_{false};
  std::atomic<std::uint64_t> table_rows_written_{0};
  const bool reclaims_;
  std::atomic<bool> has_dropped_{false};
  std::mutex dropping_;
  reclaimer reclaimer_;
  std::unique_ptr<rocksdb::Env> env_;
  std::unique_ptr<rocksdb::DB> db_;  ///< last: its threads use the rest
};

}  // namespace bv::storage
