#pragma once

#include <string>

#include "protocols/command_line/manner.hpp"
#include "tools/cli/client/connection.hpp"
#include "tools/server/node/config/config.hpp"

namespace bv::tools {

struct saga_check_options {
  std::string config_file;  ///< of the new code; empty: node.toml if it exists, else the embedded default
  std::string definition;   ///< empty: all
  std::string data_dir;     ///< empty: the runs come from the node at `where`
  connection_options where;
};

/// `bv sagas check`. Returns the exit code.
int run_saga_check(const saga_check_options& options, const client_manner& how);

/// For `bv node --check`: replays the runs in the config's data directory if that is quick and needs no remote handler,
/// and otherwise points to `bv sagas check`. `loaded` has the config's domains.
void warn_of_breaking_runs(const node_config& config, const program& loaded, const runtime::note_handler& warn);

}  // namespace bv::tools
