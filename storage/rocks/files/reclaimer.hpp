#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

#include "base/result.hpp"
#include "storage/store.hpp"

namespace bv::storage {

/// False in the simulator, whose disk must see the same writes in each run.
inline bool reclaims_space(const store_options& options) {
  return !options.only_reads && (options.seam == nullptr || !options.seam->is_stage());
}

/// Frees the disk space of dropped shards on a thread that starts with the first request. Shards are usually dropped in
/// a series, so it waits for more before a run, and pauses between runs. Threads: any.
class reclaimer {
 public:
  /// Must end soon after `is_stopping` is set, which RocksDB takes as a mutable flag. It is repeated after an error.
  using task = std::function<result<void>(std::atomic<bool>& is_stopping)>;

  reclaimer(task run, std::function<void(const std::string&)> on_note);
  ~reclaimer() { stop(); }
  reclaimer(const reclaimer&) = delete;
  reclaimer& operator=(const reclaimer&) = delete;

  void request();
  /// Whether a request has come since the current run began.
  [[nodiscard]] bool is_requested() const { return is_requested_; }
  /// Waits for the current run.
  void stop();

 private:
  void run();

  const task task_;
  const std::function<void(const std::string&)> on_note_;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::atomic<bool> is_requested_{false}, is_stopping_{false};
  std::thread thread_;
};

}  // namespace bv::storage
