#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "storage/rocks/log_db.hpp"

namespace bv::storage {

/// Compresses the batches of a log into blocks, on a thread of its own. That usually happens before the memtable is
/// flushed, so a batch reaches no file but the write-ahead log uncompressed. The same steps convert a log of data format
/// 1. Each one is a single write that includes its progress, so a crash at any point loses only that step.
class log_compactor {
 public:
  /// Adds an edit to a commit, and waits for it.
  using edit_writer = std::function<result<void>(const log_edit&, bool sync)>;

  log_compactor(log_db& db, edit_writer write, std::function<void(const std::string&)> on_note);
  ~log_compactor() { stop(); }
  log_compactor(const log_compactor&) = delete;
  log_compactor& operator=(const log_compactor&) = delete;

  /// As journal::allow_compaction().
  void allow(shard_id shard, log_index through);
  /// Called by the writer when a batch is durable.
  void on_appended(shard_id shard, std::size_t size_bytes);
  /// Forgets the progress of a shard whose log is empty again. The caller holds exclude().
  void reset(shard_id shard);
  /// As journal::replace().
  result<void> replace(shard_id shard, std::vector<log_entry> batches);
  /// Other code that changes stored batches must hold this lock.
  [[nodiscard]] std::unique_lock<std::mutex> exclude() { return std::unique_lock(rewriting_); }
  /// Waits for the current step.
  void stop();

 private:
  using clock = std::chrono::steady_clock;  // tidy-allow: clock: only paces the conversion and its notes

  struct shard_state {
    bool is_allowed = false;
    bool is_converting = false;  ///< has not reached the end of the log since allow()
    bool is_stalled = false;
    log_index merge_through;
    std::size_t waiting_bytes = 0;  ///< uncompressed, at least
  };
  struct step_result {
    std::size_t size_bytes = 0;
    bool is_at_end = true;
  };

  [[nodiscard]] static bool is_due(const shard_state& state);
  void run();
  /// Returns the bytes that were converted.
  std::size_t run_shard(shard_id shard, std::unique_lock<std::mutex>& lock);
  /// Compresses the next page. A short one at the end of the log waits for more, unless it has expired batches or
  /// begins at or before `needed`. The caller holds `rewriting_`.
  result<step_result> step(shard_id shard, log_index merge_through, log_index needed = {});
  /// After a round that has converted `size_bytes`: reports progress, reclaims space, and returns how long to pause.
  clock::duration after_conversion_round(std::size_t size_bytes, bool is_finished, clock::duration took);
  void note(const std::string& line) const;

  log_db& db_;
  const edit_writer write_;
  const std::function<void(const std::string&)> on_note_;
  std::mutex rewriting_;
  std::mutex mutex_;  ///< of the members below; taken after rewriting_
  std::condition_variable wake_;
  std::vector<shard_state> shards_;
  bool is_stopping_ = false;
  std::thread thread_;

  // Only the thread uses these.
  std::size_t unreclaimed_bytes_ = 0;
  bool has_reported_ = false;
  clock::time_point report_at_;
};

}  // namespace bv::storage
