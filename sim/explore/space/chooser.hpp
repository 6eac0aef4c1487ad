#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <string_view>
#include <vector>

#include "runtime/random.hpp"
#include "sim/plan/lots.hpp"

namespace bv::sim::space {

/// Random choices for one part of a plan. Never make two in one expression: the order of evaluation depends on the
/// compiler, and so would the plan.
class chooser {
 public:
  chooser(std::uint64_t seed, std::string_view part) : source_(runtime::derive_seed(seed, part)) {}

  bool percent(std::uint32_t chance) { return lots::happens(chance, source_); }
  /// Both bounds are included.
  std::uint32_t number(std::uint32_t min, std::uint32_t max) { return min - 1 + lots::up_to(max - min + 1, source_); }
  std::uint16_t node(std::uint16_t nodes) { return static_cast<std::uint16_t>(source_.below(nodes)); }
  /// Below 2^63, so that a scenario file can hold it.
  std::uint64_t seed() { return source_.next() >> 1U; }

  /// Uniform, in steps of a millisecond.
  duration time(duration min, duration max) { return lots::time_in({min, max}, source_); }
  /// Each doubling of `min`, which must be at least 1 ms, is equally likely.
  duration log_time(duration min, duration max) {
    std::uint32_t doublings = 0;
    for (auto bound = 2 * min; bound < max; bound *= 2) ++doublings;
    const duration from = min * (std::int64_t{1} << number(0, doublings));
    return time(from, std::min<duration>(2 * from, max));
  }

  /// Repeat an option to make it more likely.
  template <class T>
  T one_of(std::initializer_list<T> options) {
    return options.begin()[source_.below(options.size())];
  }
  /// `options` must not be empty.
  template <class T>
  const T& element(const std::vector<T>& options) {
    return options[source_.below(options.size())];
  }

  runtime::random_source& source() { return source_; }

 private:
  runtime::random_source source_;
};

}  // namespace bv::sim::space
