#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <mutex>

#include "runtime/gateway.hpp"

namespace bv::sagas {

/// For concurrent requests that their sender can only retry together. If a shard admits fewer requests than that, the
/// same ones would be rejected in every attempt.
///
/// A request that was sent while others were in flight, and fails with `overloaded`, is therefore sent again when none
/// is in flight. The sender sees `overloaded` only for a request that was sent alone.
///
/// Must be owned by a shared_ptr. Each request in flight keeps it alive until its handler has returned. Threads: any.
class pacing_gateway final : public runtime::gateway, public std::enable_shared_from_this<pacing_gateway> {
 public:
  explicit pacing_gateway(runtime::gateway& next) : next_(next) {}

  void ask(runtime::command_request request, runtime::receipt_handler answer) override;
  void view(runtime::view_request request, runtime::view_handler answer) override;
  void when_current(timestamp deadline, std::function<void(result<void>)> done) override;

 private:
  template <class Response>
  using handler_of = std::function<void(result<Response>)>;

  template <class Request, class Response>
  void send(void (runtime::gateway::*method)(Request, handler_of<Response>), Request request,
            handler_of<Response> handler);
  /// Returns whether no other request is in flight.
  bool begin_request();
  /// `resend` is null if the response is final.
  void end_request(std::function<void()> resend);
  void resend_deferred();

  runtime::gateway& next_;
  std::mutex mutex_;
  std::size_t in_flight_ = 0;
  std::list<std::function<void()>> deferred_;  ///< bounded by the requests that the sender has outstanding
  bool resending_ = false;
};

}  // namespace bv::sagas
