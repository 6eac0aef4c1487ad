// Whether a data directory may be opened for writing. The node and the simulator collect the facts, and share this
// decision.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace bv::storage {

/// A cluster member, as a config or a directory's `cluster.json` describes it.
struct member_description {
  std::string name = {};                      ///< empty if unknown
  std::vector<std::string> addresses = {};    ///< of this node and of its peers; empty if unknown
  std::vector<std::string> authorities = {};  ///< fingerprints of the trusted CAs; empty if unknown
};

struct directory_facts {
  std::optional<member_description> member = {};  ///< nothing unless `cluster.json` names a cluster
  bool log_is_replicated = false;                 ///< a cluster member has written the log
  bool log_is_passive = false;                    ///< the log is that of a follower region or a fenced node
  bool has_region_record = false;
  std::optional<error> loss = {};  ///< a `journal_corrupt` that names the missing data
};

struct directory_opener {
  std::optional<member_description> member = {};  ///< nothing for a single node
  bool has_region = false;
};

/// Errors: `journal_corrupt`, `identity_missing`, `cluster_required`, `name_changed`, `another_cluster`,
/// `region_state_corrupt`, `region_required`. Each names its remedy.
result<void> check_opening(const directory_facts& directory, const directory_opener& opener);

/// Whether both lists are known and have nothing in common.
bool are_unrelated(const std::vector<std::string>& stored, const std::vector<std::string>& configured);

/// Adds the remedy for this kind of directory to a `journal_corrupt`. Other errors are unchanged.
error with_loss_remedy(error problem, const directory_facts& directory);

}  // namespace bv::storage
