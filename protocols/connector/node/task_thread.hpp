#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <vector>

#include "protocols/connector/entity/connector_task.hpp"
#include "runtime/log/log_thread.hpp"

namespace bv::connector {

/// Runs one task on a thread of its own, so that a slow broker or a long read delays no other connector. The thread
/// sleeps until the task or the log has something for it. Threads: any.
class task_thread {
 public:
  using task_maker = std::function<std::unique_ptr<connector_task>(std::function<void()> wake)>;

  /// `log` must outlive it. The events of `control` always cause a turn.
  task_thread(runtime::event_log& log, const runtime::event_interest& control, const task_maker& make);
  ~task_thread() { thread_.stop(); }

  [[nodiscard]] connector_figures figures() const;
  /// Asks the task to complete what is in flight. The thread then destroys it.
  void wind_up();
  /// Gives it until `deadline` for that, and ends the thread.
  void stop(std::chrono::steady_clock::time_point deadline);

 private:
  bool wakes_for(const runtime::event_kinds& grown);
  std::optional<duration> turn();

  const runtime::event_kinds control_kinds_;
  std::atomic<bool> winds_up_{false};
  mutable std::mutex mutex_;  ///< of the next five
  std::condition_variable ended_;
  std::optional<runtime::event_kinds> sent_kinds_;
  std::size_t ignored_batches_ = 0;
  connector_figures figures_;
  bool started_ = false, has_ended_ = false;
  std::vector<runtime::event_interest> sent_;  ///< the source of `sent_kinds_`; used only by the thread
  runtime::log_thread thread_;
  std::unique_ptr<connector_task> task_;  ///< last, because it wakes the thread until it is destroyed
};

}  // namespace bv::connector
