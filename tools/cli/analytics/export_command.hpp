#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::tools {

struct analytics_export_options {
  std::string directory;
  std::vector<std::string> types;  ///< as schema::find_events; none: all that have tables
  bool personal_fields = false;
  bool skip_dropped = false;
  std::size_t batch_bytes = std::size_t{64} << 20;  ///< rows are held in memory until they reach this size
};

/// `bv analytics export`: adds the events since the last run to the directory. With `how.query_tenant`, only that
/// tenant's. Errors: `other_tenant`, `export_options_differ`, `unknown_event`, `event_unknown`,
/// `export_state_invalid`, a denial if the credential can read only some owners, and those of
/// export_directory and export_reader. The batches that were committed before an error stay.
result<void> run_analytics_export(rpc::node_client& node, const analytics_export_options& options,
                                  const client_manner& how);

}  // namespace bv::tools
