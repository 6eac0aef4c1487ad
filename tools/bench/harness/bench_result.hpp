#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/result.hpp"

namespace bv::bench {

/// What something costs at each size.
struct curve {
  std::string of, unit;
  std::string over;                               ///< what the size counts
  std::vector<std::pair<double, double>> points;  ///< size and cost, the smallest size first
};

/// What one operation costs the nodes, without their clients.
struct operation_costs {
  double cpu_us = 0;
  double fsyncs = 0;   ///< commits of the journal
  double batches = 0;  ///< of all shards
  double read_model_puts = 0;
  double context_switches = 0;             ///< voluntary ones
  std::optional<double> allocations = {};  ///< calls of `operator new`; only under tools/probe/run
};

/// What one benchmark says. What does not apply is empty and becomes null.
struct bench_result {
  std::string name;
  double value = 0;
  std::string unit;
  std::string reference;  ///< what `ratio` is a ratio to, measured in the same run; empty if there is none
  std::optional<double> reference_value;
  std::optional<double> ratio;
  std::optional<double> p50_ms, p99_ms;
  std::optional<double> cpu_us_per_op;  ///< of the whole process, clients included
  std::optional<std::uint64_t> in_flight;
  std::string durability;  ///< "fsync" or "os"
  std::optional<std::uint64_t> seed;
  std::vector<std::string> checks;  ///< what was verified after the run, in words
  std::vector<curve> curves;        ///< of `growth`
  std::optional<operation_costs> node_per_op;
};

/// A run is not as it should be, and so has no figures.
inline tl::unexpected<error> check_failed(std::string what) {
  return failure(error_kind::internal, "check_failed", std::move(what));
}

/// One JSON object on one line.
std::string to_json(const bench_result& of);
/// A few lines for people.
std::string to_text(const bench_result& of);

}  // namespace bv::bench
