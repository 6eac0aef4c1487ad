#pragma once

#include <sys/socket.h>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cerrno>
#include <functional>
#include <memory>

#include "protocols/threads/loop_mutex.hpp"

namespace bv::threads {

/// Accepts connections until it is destroyed. Event loop only. The callbacks hold the loop's mutex and must not destroy it.
class accept_loop {
 public:
  struct options {
    int batch_size_max = 1;  ///< connections accepted before other handlers run
    /// Takes ownership of the socket, which is non-blocking.
    std::function<void(int socket, const sockaddr_storage& peer)> on_connection;
    /// Called with `errno` set. Returns whether to pause: a client that stays in the queue keeps the listener readable.
    std::function<bool()> on_failure = [] { return true; };
  };

  /// `listener` must be non-blocking, and stay open while this exists.
  accept_loop(boost::asio::io_context& io, int listener, options config)
      : options_(std::move(config)), mutex_(loop_mutex::of(io)), listener_(io, listener), timer_(io) {
    wait(/*pause=*/false);
  }
  ~accept_loop() { listener_.release(); }

 private:
  static constexpr std::chrono::milliseconds pause_time{100};

  void wait(bool pause) {
    auto resume = locked(mutex_, [this, pause, alive = std::weak_ptr(alive_)](const boost::system::error_code&) {
      if (!alive.expired()) pause ? wait(/*pause=*/false) : accept_batch();
    });
    if (!pause) return listener_.async_wait(listener_.wait_read, std::move(resume));
    timer_.expires_after(pause_time);
    timer_.async_wait(std::move(resume));
  }

  void accept_batch() {
    for (int count = 0; count < options_.batch_size_max; ++count) {
      sockaddr_storage peer{};
      socklen_t size = sizeof peer;
      const int socket =
          ::accept4(listener_.native_handle(), reinterpret_cast<sockaddr*>(&peer), &size, SOCK_CLOEXEC | SOCK_NONBLOCK);
      if (socket < 0) return wait(errno != EAGAIN && errno != ECONNABORTED && errno != EINTR && options_.on_failure());
      options_.on_connection(socket, peer);
    }
    wait(/*pause=*/false);
  }

  const options options_;
  std::recursive_mutex& mutex_;
  boost::asio::posix::stream_descriptor listener_;
  boost::asio::steady_timer timer_;
  const std::shared_ptr<const bool> alive_ = std::make_shared<const bool>();  ///< handlers may run after destruction
};

}  // namespace bv::threads
