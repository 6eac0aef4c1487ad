// The primary should serve one stream, however many nodes the follower has. The follower node with the smallest name
// that reaches the primary is therefore the relay, and its siblings read from it. Each node decides from the standings
// that it has heard; while they disagree, more than one node reads from the primary.
#pragma once

#include <span>
#include <string_view>

#include "runtime/region/follow/follow_status.hpp"

namespace bv::runtime::region {

struct reading_node {
  std::string_view name;
  timestamp closed = {};  ///< of its applied cut
  node_id source = {};    ///< the current one; 0 if none
  bool detached = false;
  /// A primary node has accepted its positions since its start. A sibling cannot check those that are ahead of it.
  bool verified = false;
};

/// A ready primary node: `preferred` if it is one, and otherwise the first by name that is not silent. Null if there
/// is none.
const follow_peer* choose_primary(std::span<const follow_peer> peers, node_id preferred);

/// The node to read from. Without a primary, it is the sibling with the latest cut. Null if none has anything to offer.
const follow_peer* choose_source(const reading_node& self, std::span<const follow_peer> peers);

}  // namespace bv::runtime::region
