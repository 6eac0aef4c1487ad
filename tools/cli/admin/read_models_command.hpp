#pragma once

#include <cstdint>
#include <string>

#include "tools/cli/admin/admin_client.hpp"

namespace bv::tools {

struct read_models_options : question_options {
  std::string resume;  ///< the read model to resume; empty: list all
  std::uint16_t shard = 0;
  std::uint64_t offset = 0;  ///< of the event to skip; 0: retry it
};

/// `bv admin read-models`. Exit codes: 0 success, 1 a listed read model is stopped or the request failed, 2 usage.
int run_read_models_command(const read_models_options& options);

}  // namespace bv::tools
