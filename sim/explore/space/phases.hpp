#pragma once

#include <chrono>

#include "sim/plan/plan.hpp"

namespace bv::sim::space {

/// The chaos phase lasts this long after the last timed fault or client start, so that they have an effect.
inline constexpr duration chaos_margin = std::chrono::seconds{3};
/// Time for about 16 attempts at the longest retry delay of the built-in sagas.
inline constexpr duration slow_retries_time = std::chrono::hours{1};

/// Restores the conditions that every plan with faults must meet: its phases cover its faults and clients, and leave
/// time to settle.
plan completed(plan target);

/// Whether it is the fault without an effect that completed() gives a plan that has no other.
bool is_placeholder(const fault& candidate);

}  // namespace bv::sim::space
