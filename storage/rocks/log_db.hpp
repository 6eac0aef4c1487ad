#pragma once

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "storage/batch.hpp"
#include "storage/journal.hpp"
#include "storage/rocks/files/file_system.hpp"
#include "storage/rocks/files/file_tracker.hpp"
#include "storage/rocks/live_files.hpp"
#include "storage/store.hpp"
#include "storage/stored_cursor.hpp"

namespace bv::storage {

/// The journal's database: the layout of its keys, its start-up checks and its reads. One thread writes;
/// any may read. Who writes when is rocks_journal's concern.
class log_db {
 public:
  /// `options.folder` is the node's; the database lies in `log/` inside. With `options.shards` 0, the log must exist
  /// and keeps its number of shards. With `required`, which check_directory() has found, it maintains the inventory.
  static result<std::unique_ptr<log_db>> open(const store_options& options, const inventory* required = nullptr);
  /// For reads only: changes nothing in the folder, so it does not repair a torn tail either.
  static result<std::unique_ptr<log_db>> open_to_read(const store_options& options);
  /// The same while a node may be writing. Unlike open_to_read(), it does not empty blank encrypted files.
  static result<std::unique_ptr<log_db>> open_in_use(const store_options& options);
  ~log_db();

  [[nodiscard]] std::uint16_t shards() const { return static_cast<std::uint16_t>(bounds_.size()); }
  log_bounds bounds(shard_id shard) const;
  result<std::vector<log_entry>> read(shard_id shard, log_index from, std::size_t size_bytes_max);
  result<log_index> find(shard_id shard, event_offset offset);
  result<hard_state> read_hard_state(shard_id shard);
  result<event_offset> read_cursor(std::string_view subscription, shard_id shard);
  /// The first `count_max` after `after` whose name is wanted, or of all, by shard and name.
  result<std::vector<stored_cursor>> cursors(const std::function<bool(std::string_view)>& wanted = {},
                                             const stored_cursor& after = {}, std::size_t count_max = SIZE_MAX);
  result<log_survey> survey(shard_id shard, log_index from, std::size_t size_bytes_max);
  /// `known` with its ends as they are on disk, or will be once `fresh` is: what can't be read makes them unsound.
  log_bounds ends_of(shard_id shard, log_bounds known, const std::vector<log_entry>& fresh);
  /// Header of one batch; the bytes are left in `data`.
  result<batch_reader> batch_at(shard_id shard, log_index index, bytes& data);
  /// A name that no other log has.
  result<std::string> identity();
  /// Only a cluster member votes, and a restore clears the votes.
  result<bool> has_votes();
  /// Not for a log that is opened for reads only.
  [[nodiscard]] file_tracker& tracker() { return *tracker_; }

  // One commit: begin(), any of the others, write(). Readers see batches up to what set_bounds() says.
  void begin();
  void put_batch(shard_id shard, log_index index, bytes_view data);
  void put_hard_state(shard_id shard, const hard_state& state);
  void put_cursor(std::string_view subscription, shard_id shard, event_offset offset);
  void erase_cursor(std::string_view subscription, shard_id shard);
  void erase_from(shard_id shard, log_index from);
  void drop_before(shard_id shard, log_index old_first, log_index first);
  /// After a failure no write may follow, and what was in this commit is not in the log at the next start;
  /// the error's message says so if that could not be ensured.
  result<void> write(bool sync);
  void set_bounds(shard_id shard, const log_bounds& bounds);

  /// Makes everything durable that was written without sync. Any thread.
  result<void> sync();
  /// Moves everything into files that need no replay at the next start.
  result<void> flush();
  /// How its files are written.
  [[nodiscard]] const file_access& access_to_files() const { return access_; }
  /// As with_live_files(). Any thread.
  result<void> with_files(const std::function<result<void>(const std::vector<live_file>&)>& take);
  /// Gives the space back that batches before `until` took which were dropped or replaced.
  result<void> reclaim(shard_id shard, log_index until);
  /// As journal::scrub(). Any thread.
  result<void> scrub();

 private:
  log_db(const store_options& options, std::string folder);
  enum class access { read, full };
  result<void> open_database(access wanted);
  result<void> check_blob_files() const;
  result<void> check_settings(std::uint16_t shards, access wanted);
  result<void> load_bounds(shard_id shard);
  result<void> load_unsound_bounds(shard_id shard, const error& why);
  result<log_index> first_kept(shard_id shard) const;
  log_index last_in_place(shard_id shard, log_index first) const;
  log_index last_present(shard_id shard, log_index first) const;
  result<void> check_tail(shard_id shard, const log_bounds& bounds);
  result<void> absent(shard_id shard, log_index index) const;
  /// Of batches that are all within the log's bounds.
  std::unique_ptr<rocksdb::Iterator> range(shard_id shard, log_index from, log_index until) const;
  /// At the last batch, if there is any. After a range was deleted RocksDB 7.8 may end early when it
  /// can't read something, and say that all is well: an end counts only when check_end() has proven it.
  std::unique_ptr<rocksdb::Iterator> end_of(shard_id shard) const;
  /// That there is no batch at `next`.
  result<void> check_end(shard_id shard, log_index next) const;
  rocksdb::Status look_at(shard_id shard, log_index index) const;

  const std::string folder_;
  const file_access access_;
  const background_handler on_background_;
  std::unique_ptr<file_tracker> tracker_;
  std::unique_ptr<rocksdb::Env> env_;
  std::unique_ptr<rocksdb::DB> db_;
  rocksdb::ColumnFamilyHandle* batches_ = nullptr;
  rocksdb::ColumnFamilyHandle* meta_ = nullptr;
  rocksdb::WriteBatch pending_;
  std::atomic<std::uint64_t> synced_{0};
  mutable std::mutex bounds_mutex_;
  std::vector<log_bounds> bounds_;
};

}  // namespace bv::storage
