// The threads that run a node's actors, one for each core (ADR 0069).
//
// Waking a thread costs more than most turns, and moves the work to a core with a cold cache. So an executor that runs
// a shard also runs the shards and sagas that this turn makes ready. Another executor is woken only if
//
// - no executor runs a foreground job that began a moment ago,
// - more jobs wait than the running executors will finish soon, or
// - no sleeping executor is the watcher.
//
// The watcher sleeps with a timeout while the node is active, and then takes what has been left waiting. A handler that
// hangs therefore delays other shards once, by at most that timeout.
#pragma once

#include <atomic>
#include <caf/fwd.hpp>
#include <condition_variable>
#include <cstddef>
#include <mutex>
#include <optional>

#include "runtime/turns/run_queue.hpp"

namespace bv::runtime {

/// Real time, for scheduling only. The simulator runs one message per turn, and never reads it.
duration monotonic_now();

/// Threads: any.
class executors {
 public:
  /// Makes the actor system of `config` run on executors.
  static void install(caf::actor_system_config& config);
  /// Null if the system has another scheduler, as in the simulator.
  static executors* of(caf::actor_system& system);

  /// Takes over the caller's reference to `job`.
  void submit(caf::resumable* job, job_class kind);
  /// Mails `content` when a job of the class would get its turn.
  void send(caf::actor receiver, caf::message content, job_class kind);
  /// Whether an executor runs a foreground job. It may be outdated at once.
  [[nodiscard]] bool are_busy() const { return running_foreground_.load(std::memory_order_relaxed) > 0; }

  /// For an executor's thread: ends its previous job, of the class `finished`, and waits for the next one.
  run_queue::entry next(std::optional<job_class> finished);
  /// For an executor's thread: ends its last job, which is a foreground job.
  void leave();
  /// After all threads have ended.
  std::optional<run_queue::entry> take_remaining();

 private:
  [[nodiscard]] bool runs_recent_job(duration now) const;
  [[nodiscard]] std::condition_variable* choose_sleeper(duration now);
  void wait_for_work(std::unique_lock<std::mutex>& lock, duration now);

  std::mutex mutex_;
  run_queue queue_;
  std::condition_variable wake_sleeper_, wake_watcher_;
  std::size_t sleepers_ = 0;  ///< without the watcher, and without those that are being woken
  std::size_t wake_ups_ = 0;  ///< that no sleeper has taken yet
  bool has_watcher_ = false, watcher_woken_ = false;
  std::atomic<std::size_t> running_foreground_{0};
  duration foreground_began_{};  ///< the latest job
  duration left_waiting_at_{};   ///< when a job last relied on the watcher
};

}  // namespace bv::runtime
