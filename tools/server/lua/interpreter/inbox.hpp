#pragma once

#include <semaphore.h>

#include <chrono>
#include <functional>
#include <mutex>
#include <vector>

namespace bv::repl {

using steady_time = std::chrono::steady_clock::time_point;

/// What other threads have for the one that runs Lua: answers of the node, each as something to be done there.
class inbox {
 public:
  using message = std::function<void()>;

  inbox();
  ~inbox();
  inbox(const inbox&) = delete;
  inbox& operator=(const inbox&) = delete;

  /// Threads: any.
  void post(message what);
  /// Ends wait(). Threads: any; may be called by a handler of
  /// signals, which is why this is a semaphore and no condition.
  void wake() noexcept;

  /// What was posted since; waits for something until `at_most`, or wake().
  std::vector<message> wait(steady_time at_most);
  std::vector<message> take();
  [[nodiscard]] bool empty() const;

 private:
  sem_t woken_;
  mutable std::mutex mutex_;
  std::vector<message> posted_;
};

}  // namespace bv::repl
