#pragma once

#include <string>
#include <vector>

#include "protocols/edge/metrics.hpp"
#include "runtime/integrity/log_integrity.hpp"
#include "runtime/node/node.hpp"

namespace bv::tools {

/// The two nodes differ in a follower region, where only the local cluster has replicas.
inline runtime::integrity_status integrity_of(const runtime::node& node, const runtime::node& cluster_node) {
  auto status = node.integrity().status();
  const auto replicas = cluster_node.integrity().status();
  status.shards_diverged = replicas.shards_diverged;
  status.shards_disputed = replicas.shards_disputed;
  status.digests_pending = replicas.digests_pending;
  return status;
}

inline void add_integrity_warnings(const runtime::integrity_status& status, std::vector<std::string>& codes) {
  if (status.shards_disputed > 0) codes.emplace_back("replicas_disagree");
  if (status.shards_damaged > 0) codes.emplace_back("log_damaged");
}

inline void measure_integrity(const runtime::integrity_status& status, edge::metrics& page) {
  page.gauge("shards_diverged", "Shards whose local replica differs from the majority and is quarantined.",
             static_cast<double>(status.shards_diverged));
  page.gauge("shards_disputed", "Shards whose replicas differ, while none of them is quarantined yet.",
             static_cast<double>(status.shards_disputed));
  page.gauge("shards_damaged", "Shards with a corrupt batch that no other node can repair.",
             static_cast<double>(status.shards_damaged));
  page.gauge("digests_pending", "Shards whose log digest is still being computed.",
             static_cast<double>(status.digests_pending));
  page.counter("scrub_batches_total", "Batches that the scrub has read.", static_cast<double>(status.scrubbed_batches));
  page.counter("scrub_passes_total", "Times that the scrub has reached the end of a shard's log.",
               static_cast<double>(status.scrub_passes));
}

}  // namespace bv::tools
