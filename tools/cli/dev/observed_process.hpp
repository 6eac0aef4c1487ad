#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "tools/server/processes/child_process.hpp"

namespace bv::tools::dev {

/// Blocks SIGINT, SIGTERM and SIGHUP, so that they only make stop_requested() true. Call it before any thread starts.
void defer_stop_signals();
[[nodiscard]] bool stop_requested();

inline constexpr std::chrono::seconds step_timeout{120};

/// Closes a file descriptor.
class owned_descriptor {
 public:
  explicit owned_descriptor(int number = -1) : number_(number) {}
  owned_descriptor(const owned_descriptor&) = delete;
  owned_descriptor& operator=(const owned_descriptor&) = delete;
  ~owned_descriptor() { reset(); }
  void reset(int number = -1);
  [[nodiscard]] int get() const { return number_; }
  [[nodiscard]] int release() { return std::exchange(number_, -1); }

 private:
  int number_;
};

/// A child process whose output is read by a thread. Start it from the main thread; see processes::child_process.
class observed_process {
 public:
  /// Receives each line, with its line feed, on the reading thread.
  using line_handler = std::function<void(std::string_view)>;

  /// The child also gets the BV_ variables of this process. Error `no_process`.
  static result<std::unique_ptr<observed_process>> start(processes::launch launch, line_handler on_line = {});
  /// Kills the process if it still runs.
  ~observed_process();

  /// Writes to its standard input.
  void send(std::string_view text) const;
  /// The output since the previous call, up to a bound. It is complete once the process is known to have ended.
  std::string take_output();
  /// How the process ended, or nothing if it still runs after `timeout`.
  std::optional<processes::process_end> wait(std::chrono::milliseconds timeout);
  /// Waits until `is_done` returns true. Errors, about `name`: `process_ended`, `timeout`, `cancelled`.
  result<void> wait_for(const std::string& name, const std::function<bool()>& is_done,
                        std::chrono::seconds timeout = step_timeout);
  /// Sends SIGTERM, and SIGKILL after `timeout`.
  void stop(std::chrono::milliseconds timeout);

 private:
  explicit observed_process(processes::child_process child) : child_(std::move(child)) {}
  void read_lines(const line_handler& on_line);

  processes::child_process child_;
  owned_descriptor input_, output_;
  std::atomic<bool> has_ended_ = false;
  std::mutex mutex_;
  std::string collected_;
  std::thread reader_;
};

/// Runs a process to its end. Errors: `step_failed` with the output as its message, and those of wait_for().
result<void> run_step(const std::string& name, processes::launch launch, std::chrono::seconds timeout = step_timeout);

}  // namespace bv::tools::dev
