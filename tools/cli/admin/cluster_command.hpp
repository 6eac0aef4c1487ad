#pragma once

#include <cstdint>
#include <string>

#include "tools/cli/admin/admin_client.hpp"

namespace bv::tools {

/// `bv admin nodes` and `bv admin shards`. Exit codes: 0 all is
/// well, 1 it is not, or the node could not be asked, 2 usage.
int run_nodes_command(const question_options& options);
int run_shards_command(const question_options& options);

struct cluster_change_options {
  node_place node;
  std::string operation;  ///< join, replace, drain, resume, remove, rebalance, replicas, copies, transfer
  std::string name, with;
  std::string copies;  ///< "all" or "replicas"; empty: only show the redundancy
  int shard = -1;
  int replicas = 0;
  bool fewer_replicas = false, alive = false, yes = false, by_size = false;
  bool wait = true;
  bool json = false;
};

/// Asks for a change of the cluster, and waits for it unless told
/// otherwise. Exit codes: 0 it is so, 1 it was refused, 2 usage.
int run_cluster_change_command(const cluster_change_options& options);

}  // namespace bv::tools
