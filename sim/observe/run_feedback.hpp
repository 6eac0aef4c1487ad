#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace bv::sim {

struct reached_state {
  std::uint64_t key = 0;  ///< the hash of a description without IDs or times; the same in every process and build
  duration first_at{};
  friend bool operator==(const reached_state&, const reached_state&) = default;
};

struct reached_probe {
  std::string name;
  duration first_at{};
  friend bool operator==(const reached_probe&, const reached_probe&) = default;
};

/// What a run reached between the scenario's start and the end of its settle phase. Times count as trigger::at does.
struct run_feedback {
  /// Further states are not reported.
  static constexpr std::size_t states_max = 20'000;

  std::vector<reached_state> states;  ///< each once, ordered by time
  std::vector<reached_probe> probes;  ///< each once, ordered by name
  friend bool operator==(const run_feedback&, const run_feedback&) = default;
};

}  // namespace bv::sim
