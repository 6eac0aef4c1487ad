#pragma once

#include <csignal>

namespace bv::sim {

/// Delays SIGINT, SIGTERM, SIGHUP and SIGPIPE until its destruction, so that objects declared after it remove their
/// files before the signal ends the process. Handled or ignored signals are not affected. For a process with one thread.
class deferred_termination {
 public:
  deferred_termination();
  ~deferred_termination();
  deferred_termination(const deferred_termination&) = delete;
  deferred_termination& operator=(const deferred_termination&) = delete;

  /// Whether such a signal has arrived. The caller should return without further work.
  [[nodiscard]] static bool pending();

 private:
  sigset_t earlier_mask_{};
};

}  // namespace bv::sim
