#pragma once

#include <cstdint>
#include <optional>

#include "base/trace_context.hpp"

namespace bv::runtime {

/// Decides whether a request is recorded. It covers OpenTelemetry's `always_on`, `always_off` and `traceidratio`, each
/// with and without `parentbased_`. The decision depends only on its arguments, so all nodes agree.
struct sampler {
  double ratio = 1;          ///< the share of traces to record, from 0 to 1
  bool parent_based = true;  ///< a caller's sampled flag overrides the ratio

  [[nodiscard]] bool samples(const hash128_value& trace_id, const std::optional<trace_context>& parent) const {
    if (parent && parent_based) return parent->sampled();
    // W3C Trace Context level 2 makes the last 56 bits random. As in OpenTelemetry's consistent probability sampling,
    // the highest values are kept, so a service with a higher ratio records a superset of these traces.
    constexpr std::uint64_t values = std::uint64_t{1} << 56;
    if (!(ratio > 0)) return false;
    if (ratio >= 1) return true;
    const auto kept = static_cast<std::uint64_t>(ratio * static_cast<double>(values));
    return trace_id.low % values >= values - kept;
  }
};

}  // namespace bv::runtime
