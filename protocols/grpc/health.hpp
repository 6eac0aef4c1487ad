#pragma once

#include <atomic>
#include <functional>
#include <set>
#include <string>
#include <utility>

#include "protocols/edge/worker_pool.hpp"
#include "protocols/grpc/calls/methods.hpp"

namespace bv::grpc {

/// grpc.health.v1.Health: each service is as well as the node, whose name is the empty one. Anybody may ask.
class health {
 public:
  /// `ready` may be null, and may block. `blocking` must outlive it.
  health(std::function<result<void>()> ready, edge::worker_pool& blocking, std::set<std::string, std::less<>> services)
      : ready_(std::move(ready)), blocking_(blocking), services_(std::move(services)) {}

  /// It must outlive the table's calls.
  result<void> add_to(method_table& methods);
  /// From here on nothing is serving.
  void announce_stop() { stopping_ = true; }

 private:
  enum class serving : std::uint8_t { yes = 1, no, unknown_service };
  [[nodiscard]] serving ask_node() const;
  /// On the thread of open_streams: many watchers share one question.
  serving seen_of_late();
  result<void> check(const call& it, std::string_view message);
  result<void> watch(const call& it, std::string_view message);

  const std::function<result<void>()> ready_;
  edge::worker_pool& blocking_;
  const std::set<std::string, std::less<>> services_;
  std::atomic<bool> stopping_{false};
  serving last_ = serving::no;
  time_point last_good_until_ = {};
};

}  // namespace bv::grpc
