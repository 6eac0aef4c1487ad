#pragma once

#include <functional>
#include <memory>

#include "actors/runtime/log/event_log.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::rpc {

/// Reads a node's log for those who follow it: one thread for all of them, which sleeps
/// until something is committed that one of them wants. `events` must outlive it.
class log_follower {
 public:
  explicit log_follower(runtime::event_log& events);
  /// Ends the thread; nobody is called any more. Not from `seen`.
  ~log_follower();

  /// As node_client::follow().
  std::shared_ptr<void> follow(follow_request what, std::function<void(result<followed_events>)> seen);

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::rpc
