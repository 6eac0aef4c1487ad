#pragma once

#include <string>

#include "sim/plan/scenario/scenario.hpp"

namespace bv::tools {

struct scenario_text {
  std::string text, file;
};

/// As find_scenario(), but does not parse it.
result<scenario_text> find_scenario_text(const domain_list& hosted, const std::string& file_or_name);

/// Reads a scenario: a file of that name, or else a shipped one. Errors:
/// `scenario_not_found` with the nearest shipped name, and those of read_scenario.
result<sim::scenario> find_scenario(const domain_list& hosted, const std::string& file_or_name);

}  // namespace bv::tools
