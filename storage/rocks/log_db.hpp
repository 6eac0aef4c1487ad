#pragma once

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "storage/batch.hpp"
#include "storage/compaction/block.hpp"
#include "storage/journal.hpp"
#include "storage/rocks/files/file_system.hpp"
#include "storage/rocks/files/file_tracker.hpp"
#include "storage/rocks/live_files.hpp"
#include "storage/store.hpp"
#include "storage/stored_cursor.hpp"

namespace bv::storage {

/// A change to the stored batches of a shard, in this order.
struct log_edit {
  shard_id shard;
  std::optional<std::pair<log_index, log_index>> cleared = {};  ///< the first and last key to erase
  std::vector<log_index> erased = {};
  std::vector<log_entry> stored = {};  ///< batches, range records or compressed blocks
  std::optional<log_index> compacted = {};
};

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
  /// The first `count_max` after `after` whose name is wanted, or of all, by shard and name. Names that begin with
  /// `skipped` are not even read.
  result<std::vector<stored_cursor>> cursors(const std::function<bool(std::string_view)>& wanted = {},
                                             std::string_view skipped = {}, const stored_cursor& after = {},
                                             std::size_t count_max = SIZE_MAX);
  result<log_survey> survey(shard_id shard, log_index from, std::size_t size_bytes_max);
  /// `known` with its ends as they are on disk, or will be once `fresh` is: what can't be read makes them unsound.
  log_bounds ends_of(shard_id shard, log_bounds known, const std::vector<log_entry>& fresh);
  /// Header of one batch, or of the range record that covers it; the bytes are left in `data`.
  result<batch_reader> batch_at(shard_id shard, log_index index, bytes& data);
  /// A name that no other log has.
  result<std::string> identity();
  /// Only a cluster member votes, and a restore clears the votes.
  result<bool> has_votes();
  /// Not for a log that is opened for reads only.
  [[nodiscard]] file_tracker& tracker() { return *tracker_; }

  /// 2 once it holds a compressed block or range record.
  [[nodiscard]] unsigned stored_format() const;
  /// The batches after this one are not compressed.
  [[nodiscard]] log_index compacted(shard_id shard) const;
  /// Compresses `page`, which follows compacted(). Expired batches up to `merge_through` become range records.
  result<log_edit> plan_compaction(shard_id shard, std::vector<log_entry> page, log_index merge_through) const;
  /// For journal::replace(). `fresh` ascends.
  result<log_edit> plan_replacement(shard_id shard, std::span<const log_entry> fresh, log_index merge_through) const;
  /// For journal::repair(), except the removal of what follows `last`.
  [[nodiscard]] log_edit plan_repair(shard_id shard, std::span<const log_entry> fresh, log_index last) const;

  // One commit: begin(), any of the others, write(). Readers see batches up to what set_bounds() says.
  void begin();
  void put_batch(shard_id shard, log_index index, bytes_view data);
  void put_hard_state(shard_id shard, const hard_state& state);
  void put_cursor(std::string_view subscription, shard_id shard, event_offset offset);
  void erase_cursor(std::string_view subscription, shard_id shard);
  void apply(const log_edit& edit);
  /// `from` is not within a range record.
  void erase_from(shard_id shard, log_index from);
  void drop_before(shard_id shard, log_index old_first, log_index first);
  /// Removes all batches, and records that their space is to be reclaimed until forget_dropped_shards().
  void drop_shard(shard_id shard);
  void forget_dropped_shards();
  /// After a failure no write may follow, and what was in this commit is not in the log at the next start;
  /// the error's message says so if that could not be ensured.
  result<void> write(bool sync);
  void set_bounds(shard_id shard, const log_bounds& bounds);

  /// Makes everything durable that was written without sync. Any thread.
  result<void> sync();
  /// Moves everything into files that need no replay at the next start.
  result<void> flush();
  /// For the sizes of its files.
  [[nodiscard]] rocksdb::DB& rocks() { return *db_; }
  /// How its files are written.
  [[nodiscard]] const file_access& access_to_files() const { return access_; }
  /// As with_live_files(). Any thread.
  result<void> with_files(const std::function<result<void>(const std::vector<live_file>&)>& take);
  /// Gives the space back that batches before `until` took which were dropped or replaced.
  result<void> reclaim(shard_id shard, log_index until);
  /// The same for all shards.
  result<void> reclaim_all();
  [[nodiscard]] bool has_dropped_shards() const;
  /// Rewrites the files that have batches of dropped shards. Takes a while. Any thread.
  result<void> reclaim_dropped_shards(std::atomic<bool>& is_stopping);
  /// Of the shard's batches as they are stored, from a sample of a few dozen reads. Any thread.
  [[nodiscard]] std::uint64_t estimate_size_bytes(shard_id shard) const;
  /// Of its file system; the maximum if that does not report it.
  [[nodiscard]] std::uint64_t free_bytes() const;
  /// As journal::scrub(). Any thread.
  result<void> scrub();

 private:
  struct window;
  using block_ptr = std::shared_ptr<const log_block>;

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
  static tl::unexpected<error> failed_read(shard_id shard, log_index index, const rocksdb::Status& status);
  std::unique_ptr<rocksdb::Iterator> iterate(shard_id shard) const;
  result<block_ptr> open_block(shard_id shard, log_index key, bytes_view stored) const;
  result<block_ptr> block_at(shard_id shard, log_index index) const;
  /// The one before the block that is stored under `key` and begins with `first`. Null at the start of the log.
  result<block_ptr> block_before(shard_id shard, log_index key, const log_entry& first) const;
  /// The last index of the unreadable block or range record that begins at `index`.
  log_index end_of_corruption(shard_id shard, log_index index) const;
  result<std::uint64_t> digest_through(shard_id shard, block_ptr block) const;
  result<std::uint64_t> extend_window(shard_id shard, window& changed, log_index planned) const;
  result<void> plan_window(log_edit& edit, window changed, log_index planned, log_index merge_through) const;
  result<void> load_compacted();
  void set_compacted(shard_id shard, log_index through);
  void mark_format_for(bytes_view stored);
  void mark_format();
  /// A compaction that meets a corrupt batch makes the database read-only, so a rewrite calls this first.
  result<void> read_all_batches(const std::atomic<bool>* is_stopping = nullptr);
  result<void> rewrite_blobs();
  result<void> compact_keys(const rocksdb::Slice* from, const rocksdb::Slice* until);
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
  std::vector<log_index> compacted_;  ///< under bounds_mutex_
  bool has_format_mark_ = false;      ///< has been written since the open
  mutable block_cache blocks_;
};

}  // namespace bv::storage
