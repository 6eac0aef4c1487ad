#pragma once

#include <string>
#include <vector>

#include "runtime/region/follow/follow_status.hpp"
#include "runtime/region/link/peers.hpp"

namespace bv::runtime::region {

/// What a node knows at one moment. The rules of a role change are pure functions of it.
struct situation {
  const stored& state;
  const standing& self;
  const std::vector<peer>& peers;
};

inline follow_state follow_state_of(const standing& node) { return static_cast<follow_state>(node.follow_state); }

/// This node and the peers that are not silent, if their logs belong to the current epoch.
std::vector<const standing*> current_nodes(const situation& now);
/// The members of `node`'s cluster for which `nodes` has no standing that fulfils `fits`.
std::vector<std::string> members_lacking(const standing& node, const std::vector<const standing*>& nodes,
                                         const std::function<bool(const standing&)>& fits);
/// Whether more than half of `node`'s cluster is not `lacking`.
bool is_majority(const standing& node, const std::vector<std::string>& lacking);

/// Whether `other` has the log that this follower copies: it is a primary of the current epoch, perhaps fenced for a
/// handover.
bool is_source(const situation& now, const standing& other);
/// The nodes that this follower may read from.
std::vector<follow_peer> follow_peers_of(const situation& now);

/// The members that may still append records, from the view of a fenced node. During a switch, that is every member
/// that has not restarted as fenced for it. After a promotion, it is every linked member that is not fenced yet.
std::vector<std::string> unfenced_members(const situation& now);
/// The standing with the final cut of the running switch. Null until a node of the primary has published it.
const standing* find_final_cut(const situation& now);

/// Whether this follower's applied cut is the greatest that a majority of its cluster has. While `patient`, it also
/// waits until all linked siblings have detached and have the same cut, so that none has to rebuild its derived data.
bool has_promotable_cut(const situation& now, bool patient);

/// A sibling that has rejoined in the current epoch, with a seat for this node in its local cluster. Otherwise null.
const standing* find_rejoined_sibling(const situation& now);
/// Whether the members of this node's cluster that are not followers are too few for a majority. A node that was down
/// for as long as its region was the primary is still a follower, and never joins that primary's cluster.
bool followers_prevent_majority(const situation& now);
/// Whether a fenced node is to become a follower: after a switch, or at an operator's request.
bool rejoin_wanted(const stored& state);

}  // namespace bv::runtime::region
