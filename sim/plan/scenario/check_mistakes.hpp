#pragma once

#include <algorithm>
#include <variant>
#include <vector>

#include "base/result.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim {

template <class Fault>
[[nodiscard]] bool has_fault(const plan& what) {
  return std::ranges::any_of(what.faults,
                             [](const fault& planned) { return std::holds_alternative<Fault>(planned.what); });
}

/// Whether the plan founds one cluster that keeps a majority without any one of its voters.
[[nodiscard]] bool tolerates_one_failure(const topology& where);

/// How far `[[clock]]` tables and `clock` faults can have moved a clock from true time by `now`, in either direction.
[[nodiscard]] duration ordinary_clock_skew(const plan& what, timestamp now);

/// A `plan_value` error for each operator's mistake that the plan's nodes cannot simulate or could never detect.
std::vector<error> check_mistakes(const plan& what);

}  // namespace bv::sim
