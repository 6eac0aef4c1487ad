#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/closed_loop.hpp"

namespace bv::bench {

result<bench_result> run_growth_entities(const bench_options& options);
result<bench_result> run_growth_shards(const bench_options& options);
result<bench_result> run_growth_state(const bench_options& options);
result<bench_result> run_growth_journal(const bench_options& options);
result<bench_result> run_growth_history(const bench_options& options);
result<bench_result> run_growth_rare(const bench_options& options);
/// Peak resident memory with states of ten times the budget. The budget is a quarter of the scale, in KiB.
result<bench_result> run_memory_budget(const bench_options& options);

/// The curves of one benchmark, while they are measured point by point.
class growth {
 public:
  /// `over`: what the size counts.
  growth(std::string name, std::string over, const bench_options& options);

  /// The scale, and each tenth of the one before that is 100 or more; the smallest first.
  [[nodiscard]] std::vector<std::uint64_t> sizes() const;
  [[nodiscard]] double seconds_a_point() const { return options_.seconds / 4; }

  /// The next point of the curve `of`.
  void add(const std::string& of, std::uint64_t size, double cost, const std::string& unit);
  /// The cost is the time between two answers. Error `check_failed`: a command was not accepted.
  result<void> add(const std::string& of, std::uint64_t size, const loop_outcome& load);

  /// The value is the last point of the first curve, and the reference its first.
  bench_result told(std::vector<std::string> checks) &&;

 private:
  const std::string over_;
  const bench_options& options_;
  bench_result said_;
};

/// One of `count`, for the n-th request of a slot: spread evenly, in no order that a cache could follow.
std::uint64_t any_of(std::uint64_t count, std::uint32_t slot, std::uint64_t nth);

}  // namespace bv::bench
