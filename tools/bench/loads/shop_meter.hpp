#pragma once

#include <cstdint>
#include <optional>

#include "tools/bench/harness/bench_result.hpp"
#include "tools/bench/loads/shop.hpp"

namespace bv::bench {

/// Measures what a load costs a shop, including the work that follows its last response.
///
/// Use it on the thread that runs the clients. That thread is left out of the node's CPU time, context switches and
/// allocations; every other thread of the process counts as the node.
class shop_meter {
 public:
  struct totals {
    double seconds = 0;        ///< until reactions and read models had caught up and written their rows
    double cpu_us_per_op = 0;  ///< with the clients
    operation_costs node;
  };

  /// Waits for the work that the set-up has left. `load_seconds` is the planned duration of the load. Error `timeout`.
  static result<shop_meter> start(shop& measured, double load_seconds);
  /// Call it right after the load. Error `timeout`.
  result<totals> finish(std::uint64_t operations);

 private:
  struct reading {
    double wall_seconds = 0, cpu_seconds = 0, node_cpu_seconds = 0;
    double fsyncs = 0, batches = 0, read_model_puts = 0, context_switches = 0;
    std::optional<double> allocations;
  };

  shop_meter(shop& measured, double load_seconds) : shop_(&measured), load_seconds_(load_seconds) {}
  [[nodiscard]] reading read() const;
  result<double> drain();

  shop* shop_;
  double load_seconds_;
  reading before_;
};

/// Sets the rate, the CPU time and the costs of `outcome`.
void fill_in(bench_result& outcome, const shop_meter::totals& totals, std::uint64_t operations);

}  // namespace bv::bench
