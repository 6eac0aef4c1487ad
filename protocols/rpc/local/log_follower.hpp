#pragma once

#include <functional>
#include <memory>

#include "protocols/edge/door/door.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::rpc {

/// Reads a node's log for those who follow it: one thread for all of them, which sleeps
/// until something is committed that one of them wants. `in` must outlive it.
class log_follower {
 public:
  explicit log_follower(edge::door& in);
  /// Ends the thread; nobody is called any more. Not from `seen`.
  ~log_follower();

  /// As node_client::follow(), of what `who` may hear and while his token lasts.
  std::shared_ptr<void> follow(const edge::caller& who, follow_request what,
                               std::function<void(result<followed_events>)> seen);

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::rpc
