// `[cluster] replicas` and `copies` apply when a cluster is founded. Afterwards they are in the log, and only an
// operator's command changes them, so that one node's config cannot. This file reports a config that says something else.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/cluster/membership.hpp"
#include "tools/server/node/telemetry/logging.hpp"

namespace bv::tools {

/// False until the view comes from the log.
bool replicas_differ(const cluster_settings& settings, const runtime::membership::view& view);
bool copies_differ(const cluster_settings& settings, const runtime::membership::view& view);

/// One sentence with a remedy for each finding. Empty until the view comes from the log.
std::vector<std::string> replica_warnings(const cluster_settings& settings, const runtime::membership::view& view);

/// The same for `--check`, with the count that the node last recorded in its data directory.
std::vector<std::string> stored_replica_warnings(const node_config& config);

/// Logs new warnings, and records the cluster's count for stored_replica_warnings(). Threads: one, which may block.
class replica_watch {
 public:
  /// Call it periodically while the node is ready. Before that, the view may be an old one. `copies` does not
  /// apply to the local cluster of a follower region.
  void observe(const node_config& config, const runtime::membership& members, logger& log, bool is_follower = false);

 private:
  std::uint64_t version_ = 0;
  std::vector<std::string> logged_;
};

}  // namespace bv::tools
