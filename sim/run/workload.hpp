#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "sim/world/world.hpp"

namespace bv::sim {

struct workload_environment {
  const plan& what;
  world& in;
  trace& log;
  /// Reports a violation of an invariant, if the plan checks that invariant.
  std::function<void(std::string_view invariant, const std::string& what)> breach;
};

/// Clients of a domain that a script cannot express, such as those of a stateful protocol. One thread.
class workload {
 public:
  virtual ~workload() = default;
  /// Called when the scenario starts.
  virtual void start() = 0;
  /// The run does not settle before this is true.
  [[nodiscard]] virtual bool done() const = 0;
};

}  // namespace bv::sim
