#pragma once

#include <string>
#include <vector>

#include "tools/cli/admin/admin_client.hpp"
#include "tools/server/node/doctor/limits.hpp"

namespace bv::tools {

struct doctor_options {
  node_place node;
  doctor::limits limits;
  std::vector<std::string> ignored_codes;
  bool json = false;
};

/// `bv admin doctor`. Exit codes: 0 no finding, 1 a finding or no response from the node, 2 a usage error.
int run_doctor_command(const doctor_options& options);

}  // namespace bv::tools
