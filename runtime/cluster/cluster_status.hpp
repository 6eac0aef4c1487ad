#pragma once

#include <string>
#include <vector>

#include "runtime/cluster/interconnect.hpp"
#include "runtime/cluster/membership.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// A member of a shard's group, as the leader sees it.
struct follower_status {
  node_id node;
  bool votes = false;
  std::uint64_t entries_behind = 0;  ///< what is not known to be on its disk
};

/// How a shard stands in a cluster, as one node knows.
struct shard_status {
  node_id leader;        ///< 0: nobody is known to lead
  bool serving = false;  ///< this node leads it
  storage::term_number term;
  std::uint64_t leader_changes = 0;        ///< that this node has seen since its start
  storage::log_index committed, taken_in;  ///< known to be; what took effect here
  bool repairing = false;  ///< batches of this node's log are corrupt: it takes no part until they are repaired
  std::vector<follower_status> followers;  ///< where it is led: the group's members, the leader too
};

/// Another node, or this one, as this one knows.
struct peer_status {
  node_id node;
  std::string name, address;
  bool self = false;
  bool reached = false;  ///< frames can be sent to it
  members::standing standing = members::standing::active;
  std::string transport;  ///< of the link to it (interconnect::transport); empty without one
  // These are known after node::survey() only.
  bool lives = false;                 ///< it answered, or somebody who did reaches it
  bool answers = false;               ///< when asked how it stands
  bool tells = false;                 ///< what follows; an earlier version does not
  std::string unready_code, unready;  ///< why it is not ready, or `handler_unavailable`; else empty
  std::string facts = {};             ///< from its cluster_options::facts, if the survey has requested them
};

struct cluster_status {
  membership::view_ptr members;     ///< null if the node is alone
  std::vector<node_hello> waiting;  ///< to be let in
  std::uint32_t feature_level = 0;  ///< what all its nodes understand; see features.hpp
  std::vector<peer_status> nodes;
  std::vector<shard_status> shards;  ///< in the order of their numbers
};

}  // namespace bv::runtime
