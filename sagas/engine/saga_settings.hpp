#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>

#include "sagas/engine/resilience/retry.hpp"

namespace bv::sagas {

inline constexpr std::size_t configurable_payload_size_bytes_max = std::size_t{4} << 20;
/// Ends the message of a run that a limit has parked.
inline constexpr const char* raise_limit_hint = "; raise sagas.payload_size_bytes_max in the config, then redrive";

/// The `[sagas]` section of a node's config. The limits apply when a value is stored, never when it is read.
struct saga_settings {
  /// Raises each limit below that is lower. 0 leaves them at their defaults.
  std::size_t payload_size_bytes_max = 0;
  /// For a workflow's steps before the point of no return that have no policy. Absent: sagas::default_retry.
  std::optional<retry_policy> workflow_retry = {};

  /// A run's input, a request body, a query's response or an entity's state.
  [[nodiscard]] std::size_t request_size_bytes_max() const { return at_least_kib(256); }
  /// A service's response body, the result of a code step, or a run's output. For a signal's payload, in characters.
  [[nodiscard]] std::size_t response_size_bytes_max() const { return at_least_kib(64); }
  /// The calls and compensations of one step, and separately its results. It has room for headers.
  [[nodiscard]] std::size_t step_size_bytes_max() const { return request_size_bytes_max() + (std::size_t{192} << 10); }
  [[nodiscard]] std::size_t history_size_bytes_max() const {
    return std::max(std::size_t{2} << 20, 4 * payload_size_bytes_max);
  }
  /// The largest command that a run sends or receives. The node's limit for commands must not be lower.
  [[nodiscard]] std::size_t command_size_bytes_max() const { return 2 * step_size_bytes_max() + (128 << 10); }

  friend bool operator==(const saga_settings&, const saga_settings&) = default;

 private:
  [[nodiscard]] std::size_t at_least_kib(std::size_t kib) const { return std::max(kib << 10, payload_size_bytes_max); }
};

}  // namespace bv::sagas
