#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/run/run.hpp"
#include "sim/trace/run_report.hpp"

namespace bv::tools {

/// A run with its lines, and with what they don't say: who led, and what became of the entities.
struct watched_run {
  sim::run_outcome outcome;
  std::vector<sim::lead_change> leads;
  std::vector<sim::entity_change> changes;
  std::uint64_t dropped_changes = 0;
};

/// As sim::run(), and with the same hash: being watched changes nothing. Changes are kept from the first on, until their
/// events and states take `state_bytes_max`.
result<watched_run> watch_run(const sim::plan& what, const std::string& folder, std::size_t state_bytes_max);

}  // namespace bv::tools
