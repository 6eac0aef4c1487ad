#pragma once

#include <boost/asio/execution_context.hpp>
#include <boost/asio/io_context.hpp>
#include <mutex>
#include <utility>

namespace bv::threads {

/// The mutex of an event loop. Every handler that uses the loop's connections holds it, so another thread that gets it
/// may act as the loop's thread (ADR 0048). Other threads only ever try to lock it. It is recursive, because a handler
/// may run shards, and these write to connections.
class loop_mutex final : public boost::asio::execution_context::service {
 public:
  static inline boost::asio::execution_context::id id;  ///< Asio finds the service by its address

  explicit loop_mutex(boost::asio::execution_context& context) : service(context) {}

  static std::recursive_mutex& of(boost::asio::io_context& io) {
    return boost::asio::use_service<loop_mutex>(io).mutex_;
  }

 private:
  void shutdown() override {}

  std::recursive_mutex mutex_;
};

/// Makes `handler` hold the loop's mutex while it runs, and while its captures are destroyed. It may be called once.
template <class Handler>
auto locked(std::recursive_mutex& mutex, Handler handler) {
  return [&mutex, handler = std::move(handler)](auto&&... arguments) mutable {
    const std::lock_guard lock(mutex);
    auto once = std::move(handler);
    once(std::forward<decltype(arguments)>(arguments)...);
  };
}

template <class Handler>
auto locked(boost::asio::io_context& io, Handler handler) {
  return locked(loop_mutex::of(io), std::move(handler));
}

}  // namespace bv::threads
