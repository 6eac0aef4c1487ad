#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "actors/devices/cli/node_api.hpp"

namespace bv::tools::devices {

struct simulation_options {
  api_options api;
  std::size_t count = 12;
  double readings_per_second = 1;   ///< of each device
  std::optional<duration> run_for;  ///< by default, until a signal
  duration history{};
  std::uint64_t seed = 1;
  std::string shelf_sku;
};

struct simulation_totals {
  std::uint64_t accepted = 0, rejected = 0;  ///< points
};

/// `bv devices simulate`: registers a fleet and sends its readings until the time is over or a signal arrives. Call it
/// on the main thread, before there are others. `log` receives progress. Errors: those of node_api.
result<simulation_totals> run_simulation(const simulation_options& options, const std::function<timestamp()>& now,
                                         const node_api::log_function& log);

}  // namespace bv::tools::devices
