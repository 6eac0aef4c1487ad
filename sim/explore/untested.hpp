// A search without findings says nothing about the code that it did not reach, so it reports that code.
#pragma once

#include <array>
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

struct untested_part {
  enum class kind : std::uint8_t { command, event, saga, step, compensation };
  kind of = kind::command;
  std::string name;    ///< "order.place", "fulfil", or "fulfil:" and a step's name or file and line
  std::string reason;  ///< such as a command's usual rejection; may be empty
};

/// In the order of untested_part::kind.
inline constexpr std::array<std::string_view, 5> untested_kind_names{"command", "event", "saga", "step", "compensation"};
inline constexpr std::array<std::string_view, 5> untested_headings{
    "Commands never accepted", "Events never emitted", "Sagas never completed", "Saga steps never reached",
    "Compensations never run"};

/// The parts of the domains under test that no run has reached, ordered by kind. The steps of a workflow are known only
/// if its domain's hints list them, and its compensations only once their steps have been reached.
std::vector<untested_part> find_untested(const space::inventory& domains, const usage_counts& counts);

}  // namespace bv::sim::explorer
