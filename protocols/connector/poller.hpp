#pragma once

#include <poll.h>

#include <atomic>
#include <chrono>
#include <initializer_list>

namespace bv::connector {

using instant = std::chrono::steady_clock::time_point;
inline instant steady_now() { return std::chrono::steady_clock::now(); }

/// The only place where a connector's thread waits, so that other threads can always interrupt it.
class poller {
 public:
  poller();
  poller(const poller&) = delete;
  poller& operator=(const poller&) = delete;
  ~poller();

  /// Threads: any.
  void wake() const;
  void stop();
  [[nodiscard]] bool stopping() const { return stopping_; }

  /// Returns when one of at most two sockets is ready, after wake() or stop(), or at the deadline. True if a socket is.
  bool wait(std::initializer_list<pollfd> sockets, instant deadline) const;

 private:
  const int event_;
  std::atomic<bool> stopping_ = false;
};

}  // namespace bv::connector
