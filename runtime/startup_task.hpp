#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "runtime/gateway.hpp"

namespace bv::runtime {

class projection_view;

/// What a startup task may use. Only `schedule` may be called outside of the task and its actions.
struct startup_host {
  gateway& entities;
  /// The served table of a read model; null if there is none of that name.
  std::function<std::shared_ptr<const projection_view>(std::string_view name)> find_view;
  /// Runs an action after a delay, one at a time. The action is dropped if the node stops first. Threads: any.
  std::function<void(duration delay, std::function<void()> action)> schedule;
  /// Call it once, when the task has succeeded or has to retry. A single node becomes ready only then.
  std::function<void()> attempted;
  std::function<timestamp()> now;
  /// Sets the action that runs each time node time has been set back.
  std::function<void(std::function<void()> action)> on_clock_set_back;
};

/// Runs once per start of a node, when its shards serve and its read models are current. Must not block.
using startup_task = std::function<void(startup_host)>;

}  // namespace bv::runtime
