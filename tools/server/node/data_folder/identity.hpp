#pragma once

#include <optional>
#include <string>

#include "runtime/cluster/bootstrap.hpp"

namespace bv::tools {

/// What a data folder is in a cluster: kept in its file `cluster.json`, for ever.
struct node_identity {
  runtime::node_id node;  ///< drawn once
  /// Nothing until it belongs to one; its members are those of that day.
  std::optional<runtime::found_cluster> cluster = {};
  /// Not empty: the folder was found to be a copy of a living node's; in words.
  std::string copy = {};
  /// As in storage::member_description, from the config of the last start. Earlier releases did not record them.
  std::vector<std::string> addresses = {}, authorities = {};
};

/// Nothing if the folder has none. Errors: `identity_corrupt`, with the file's name.
result<std::optional<node_identity>> read_identity(const std::string& data_dir);
/// Whole or not at all, and durable when it returns. Errors: `write_failed`.
result<void> write_identity(const std::string& data_dir, const node_identity& identity);

}  // namespace bv::tools
