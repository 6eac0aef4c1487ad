#pragma once

#include <functional>
#include <utility>

#include "base/time.hpp"

namespace bv::runtime::region {

/// Runs actions one at a time on the merger's actor, and drops them once it has stopped. Threads: any.
struct merge_executor {
  std::function<void(std::function<void()>)> post;
  std::function<void(duration, std::function<void()>)> post_after;

  /// A callback for any thread that runs `action` on the actor.
  template <class Value>
  [[nodiscard]] std::function<void(Value)> bind(std::function<void(const Value&)> action) const {
    return [post = post, action = std::move(action)](Value value) {
      post([action, value = std::move(value)] { action(value); });
    };
  }
};

}  // namespace bv::runtime::region
