#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>

#include "base/time.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::runtime {

/// Follows the log for those who are no actors: a thread that sleeps until there is something for it. An actor has a
/// log_waker.
class log_thread {
 public:
  /// Whether growth by events of these kinds is worth a turn. On any thread; must not block.
  using wakes_function = std::function<bool(const event_kinds&)>;
  /// Runs on the thread; says after how long it wants to run again, woken or not. Nothing: when it is woken.
  using turn_function = std::function<std::optional<duration>()>;

  /// Sleeps until it is woken for the first time. `log` must outlive it.
  log_thread(event_log& log, wakes_function wakes, turn_function turn);
  ~log_thread() { stop(); }

  /// From any thread, a turn too. What was there before it is seen by a turn that begins after it.
  void wake();
  /// Waits for the turn that is under way. Idempotent; not from a turn.
  void stop();

  log_thread(const log_thread&) = delete;
  log_thread& operator=(const log_thread&) = delete;

 private:
  void run();

  const turn_function turn_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::atomic<bool> awake_{false};  ///< a turn is to begin; changed under the lock
  bool stopping_ = false;
  std::shared_ptr<void> following_;
  std::thread thread_;
};

}  // namespace bv::runtime
