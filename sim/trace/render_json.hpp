#pragma once

#include <string>

#include "sim/trace/run_report.hpp"

namespace bv::sim {

/// A run as the one document that its page and the console read; docs/operating/console.md has its fields. It may stand in a
/// <script>, whatever texts the report has.
std::string render_json(const run_report& report);

}  // namespace bv::sim
