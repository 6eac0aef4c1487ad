// Keeps a burst of slow requests from delaying a shard's heartbeats.
//
// A shard's mailbox is one queue. Behind a hundred commands of 20 ms each, a heartbeat would wait for two seconds, and
// the followers would elect another leader. So requests run in slices of limited time. When a slice is used up, a
// marker goes to the end of the mailbox, and the requests before the marker wait here. All other mail overtakes them.
#pragma once

#include <deque>
#include <functional>
#include <utility>

#include "base/time.hpp"

namespace bv::runtime {

/// Requests keep their order. The admission limits of their senders bound the queue. Threads: the shard's actor.
template <class Request>
class request_slices {
 public:
  struct environment {
    duration slice;
    std::function<duration()> now;  ///< of a monotonic clock
    std::function<void(Request&)> handle;
    std::function<void(std::function<void()>)> post;  ///< runs an action after the mail that has arrived
  };

  explicit request_slices(environment around) : around_(std::move(around)) {}
  request_slices(const request_slices&) = delete;
  request_slices& operator=(const request_slices&) = delete;

  /// Whether add() would postpone a request.
  [[nodiscard]] bool is_used_up() const { return is_used_up_; }

  /// Handles the request now, or in a later slice. A handler may add requests too.
  void add(Request request) {
    if (is_used_up_) return waiting_.push_back(std::move(request));
    handle(request);
  }

  /// Handles all waiting requests now, for a message that must not overtake them.
  void flush() {
    for (auto& request : std::exchange(waiting_, {})) around_.handle(request);
  }

 private:
  void handle(Request& request) {
    const auto began = around_.now();
    around_.handle(request);
    used_ += around_.now() - began;
    if (used_ < around_.slice || is_used_up_) return;
    is_used_up_ = true;
    around_.post([this] { begin_slice(); });
  }

  void begin_slice() {
    is_used_up_ = false;
    used_ = duration::zero();
    while (!is_used_up_ && !waiting_.empty()) {
      auto request = std::move(waiting_.front());
      waiting_.pop_front();
      handle(request);
    }
  }

  const environment around_;
  std::deque<Request> waiting_;
  duration used_ = duration::zero();
  bool is_used_up_ = false;
};

}  // namespace bv::runtime
