#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "storage/rocks/compactor.hpp"
#include "storage/rocks/files/folder_lock.hpp"
#include "storage/rocks/files/reclaimer.hpp"
#include "storage/rocks/log_db.hpp"

namespace bv::storage {

/// The journal on RocksDB. One writer thread makes one commit of whatever queued while it made the last.
class rocks_journal final : public journal {
 public:
  rocks_journal(std::unique_ptr<log_db> db, std::shared_ptr<folder_lock> lock, const store_options& options);
  ~rocks_journal() override;

  void listen(shard_id shard, journal_listener& listener) override;
  void append(shard_id shard, log_index index, shared_bytes data) override;
  using journal::append;
  void expect(int change) override;
  result<void> truncate_suffix(shard_id shard, log_index from) override;
  result<void> drop_prefix(shard_id shard, log_index through) override;
  result<void> drop_shard(shard_id shard) override;
  result<std::vector<log_entry>> read(shard_id shard, log_index from, std::size_t size_bytes_max) override;
  result<log_index> find(shard_id shard, event_offset offset) override;
  log_bounds bounds(shard_id shard) const override;
  result<log_survey> survey(shard_id shard, log_index from, std::size_t size_bytes_max) override;
  bool quiet(shard_id shard) const override;
  result<void> repair(shard_id shard, std::vector<log_entry> batches, log_index last) override;
  result<void> replace(shard_id shard, std::vector<log_entry> batches) override;
  void allow_compaction(shard_id shard, log_index through) override;
  result<void> reclaim(shard_id shard) override { return db_->reclaim(shard, db_->bounds(shard).last); }
  result<void> scrub() override { return db_->scrub(); }
  result<hard_state> read_hard_state(shard_id shard) override;
  result<void> write_hard_state(shard_id shard, const hard_state& state) override;
  void write_cursor(std::string_view subscription, shard_id shard, event_offset offset) override;
  result<event_offset> read_cursor(std::string_view subscription, shard_id shard) override;
  result<std::vector<stored_cursor>> sync_cursors(const std::function<bool(std::string_view)>& wanted) override;
  result<std::vector<stored_cursor>> sync_cursor_page(const stored_cursor& after, std::size_t count_max) override {
    return change([](log_db&) {}).and_then([&] { return db_->cursors({}, {}, after, count_max); });
  }
  void close() override;

  /// Refuses all further writes; what is queued fails with `why`. For failures of the node's other files.
  void fail(const error& why);
  /// Looks for files that another program has deleted or emptied. The content of a write-ahead log is still in memory,
  /// and is flushed. Error `journal_corrupt` for any other file. Blocks on the disk.
  result<void> check_files();
  /// Calls check_files() every second. After an error, the journal fails with what `on_lost` returns.
  void watch_files(std::function<error(error)> on_lost);
  /// Makes what is written durable; only needed with durability "os".
  result<void> sync();
  /// What lies below, for backups: reads and with_files() only.
  [[nodiscard]] log_db& database() { return *db_; }
  /// Bytes appended since open.
  [[nodiscard]] std::uint64_t written_bytes() const { return written_bytes_.load(std::memory_order_relaxed); }

 private:
  struct queued_batch {
    shard_id shard;
    log_index index;
    shared_bytes data;
  };
  /// A change that is not an append: joins a commit, its caller waits.
  struct queued_change {
    std::function<void(log_db&)> add;
    std::promise<result<void>> done;
    bool sync = true;  ///< whatever the durability. Otherwise it needs no fsync, and does not hasten a commit
  };
  /// What one turn of the writer deals with.
  struct work {
    std::vector<queued_batch> batches;
    std::vector<queued_change> changes;
    std::optional<error> failed;
    bool stop = false;
  };

  result<void> change(std::function<void(log_db&)> add, bool sync = true);
  result<void> reclaim_dropped_shards(std::atomic<bool>& is_stopping);
  void run_writer();
  void run_syncer();
  work next_work();
  void linger(std::unique_lock<std::mutex>& lock);
  void commit(work& todo);
  result<void> write(const work& todo);
  [[nodiscard]] bool is_idle_after(const work& todo) const;
  void publish(const work& todo);
  void report(const work& todo, const std::optional<error>& why);
  void set_telling(bool now);
  void tell_of_corruption(shard_id shard, log_index index, const error& why);

  std::shared_ptr<folder_lock> lock_;
  std::unique_ptr<log_db> db_;
  const durability durable_;
  const bool may_compact_, reclaims_;
  const std::function<void(const commit_stats&)> on_commit_;
  const std::function<void(const std::string&)> on_note_;

  mutable std::mutex mutex_;
  std::condition_variable wake_writer_, wake_syncer_, wake_watcher_;
  std::deque<queued_batch> batches_;
  std::size_t queued_bytes_ = 0;
  std::vector<queued_change> changes_;
  std::map<std::pair<std::string, std::uint16_t>, event_offset> cursors_;  ///< waiting for a commit
  /// In the commit that is under way. Only the writer changes it, so the writer reads it without the mutex.
  std::map<std::pair<std::string, std::uint16_t>, event_offset> writing_;
  std::vector<log_index> appended_;
  std::vector<journal_listener*> listeners_;
  std::optional<error> failed_;
  bool telling_ = false;  ///< that something is durable
  bool writer_waits_ = false, unsynced_ = false, closing_ = false, closed_ = false;

  std::atomic<int> expected_{0};
  std::atomic<bool> lingers_{false};
  std::atomic<std::uint64_t> written_bytes_{0};
  duration usual_write_{};          ///< the writer's own: a moving average
  commit_stats stats_;              ///< the writer's own
  std::vector<log_index> outcome_;  ///< the writer's own: by shard, what a commit's listener is told
  std::atomic<std::uint64_t> drops_{0};
  log_compactor compactor_;
  reclaimer reclaimer_;
  std::thread writer_, syncer_, watcher_;
};

}  // namespace bv::storage
