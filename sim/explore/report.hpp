#pragma once

#include <functional>
#include <string>

#include "sim/explore/search.hpp"

namespace bv::sim::explorer {

/// Gives the command that replays a finding.
using replay_command_of = std::function<std::string(const finding&)>;

/// An HTML page without scripts or external files, for the folder of the findings: these, the coverage over time, and
/// the probes.
std::string render_report(const search_summary& summary, const replay_command_of& replay);

}  // namespace bv::sim::explorer
