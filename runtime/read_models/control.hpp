#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "runtime/gateway.hpp"
#include "runtime/log/projection.hpp"

namespace bv::runtime {

/// What an operator can do about the read models of a node. Threads: any.
class read_model_control {
 public:
  read_model_control(gateway& entities, std::function<std::vector<projection_status>()> list)
      : entities_(entities), list_(std::move(list)) {}

  /// By name.
  [[nodiscard]] std::vector<projection_status> list() const { return list_(); }

  /// Makes a stopped read model try again on all nodes. With `skip`, which must be the event at which it stopped, it
  /// skips that event whenever it fails, also in a rebuild. Calls `done` once the request is committed.
  /// Errors: `unknown_view`, `view_not_stopped`, and those of gateway::ask().
  void resume(std::string_view name, std::optional<event_position> skip, caller from,
              std::function<void(result<void>)> done) const;

 private:
  gateway& entities_;
  const std::function<std::vector<projection_status>()> list_;
};

}  // namespace bv::runtime
