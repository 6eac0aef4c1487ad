#pragma once

#include <cstdint>
#include <string>

namespace bv::chaos {

struct drill_command_options {
  std::uint32_t runs = 1, nodes = 3, clients = 4, seconds = 3, delay_ms = 80;
  std::uint16_t shards = 16;
  std::uint64_t seed = 1;
  std::string copies = "all";
  std::string folder;  ///< empty: a new directory, which is removed if all drills pass
  bool json = false;
};

/// `bv region drill`. The report goes to standard output, and progress to standard error. Exit codes: 0 all drills
/// passed, 1 one failed or the command was interrupted, 2 usage. Call it on the main thread, before there are others.
int run_drill_command(const drill_command_options& options);

}  // namespace bv::chaos
