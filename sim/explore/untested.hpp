// A search without findings says nothing about the code that it did not reach, so it reports that code.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/explore/space/inventory.hpp"
#include "sim/observe/observation.hpp"

namespace bv::sim::explorer {

/// How often runs have had each command's outcomes, each event, and each step and compensation of a saga.
using usage_counts = std::map<std::string, std::uint64_t, std::less<>>;

usage_counts count_usage(const observations& seen);

/// Whether another saga has started a run of this one.
inline bool was_child(const usage_counts& counts, const std::string& saga) { return counts.contains("child " + saga); }

inline bool had_effect(const usage_counts& counts, const std::string& service) {
  return counts.contains("effect " + service);
}

struct untested_part {
  enum class kind : std::uint8_t { command, event, saga, step, compensation };
  kind of = kind::command;
  std::string name;    ///< "order.place", "fulfil", or "fulfil:" and a step's name or file and line
  std::string reason;  ///< such as a command's usual rejection; may be empty
};

/// "command", "event" and so on.
std::string_view untested_kind_name(untested_part::kind of);
/// "Commands never accepted" and so on.
std::string_view untested_heading(untested_part::kind of);
/// The name and the reason.
std::string describe(const untested_part& part);

/// The parts of the domains under test that no run has reached, ordered by kind. The steps of a workflow are known only
/// if its domain's hints list them, and its compensations only once their steps have been reached.
std::vector<untested_part> find_untested(const space::inventory& domains, const usage_counts& counts);

}  // namespace bv::sim::explorer
