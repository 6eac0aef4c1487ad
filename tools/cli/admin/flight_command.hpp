#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "tools/cli/admin/admin_client.hpp"

namespace bv::tools {

struct flight_options : question_options {
  std::optional<int> seconds;         ///< default: 10, in detail 1
  std::optional<double> at_least_ms;  ///< default: 1, in detail 0
  bool detail = false;
};

/// `bv admin flight`. Exit codes: 0 it is told, 1 the node could not be asked, 2 it does not take the options.
int run_flight_command(const flight_options& options);

/// What `bv admin flight` would print, for tools that watch over nodes; why not, if the node does not tell.
std::string draw_recent_flight(const std::string& data_dir, std::chrono::seconds last,
                               std::chrono::microseconds at_least);

}  // namespace bv::tools
