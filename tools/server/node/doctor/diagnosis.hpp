#pragma once

#include <map>
#include <string>
#include <vector>

#include "runtime/cluster/cluster_status.hpp"
#include "tools/server/node/doctor/limits.hpp"
#include "tools/server/node/doctor/node_facts.hpp"

namespace bv::tools::doctor {

struct deployment_facts {
  timestamp now;
  /// After a survey. A single node is the only entry of `nodes`, and has neither `members` nor `shards`.
  runtime::cluster_status cluster;
  std::map<runtime::node_id, node_facts> nodes;  ///< of those that have reported
  bool is_passive = false;                       ///< another region is the primary
};

struct finding {
  std::string code;
  std::vector<std::string> nodes;  ///< empty if it concerns the whole cluster
  std::string message, remedy;
};

/// A measured value that is no finding, or the reason why a check was not possible.
struct remark {
  std::string check;
  std::vector<std::string> nodes;
  std::string message;
};

struct diagnosis {
  std::vector<finding> findings;
  std::vector<remark> passed, unchecked;
};

/// The rules of `bv admin doctor`, as a pure function. Entries that differ only in the node are merged.
diagnosis diagnose(const deployment_facts& facts, const limits& thresholds);

}  // namespace bv::tools::doctor
