#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/time.hpp"
#include "runtime/cluster/interconnect.hpp"

namespace bv::runtime::region {

/// The numbers are sent to other nodes.
enum class follow_state : std::uint8_t {
  not_following,  ///< the node has no mirror
  no_source,      ///< no linked node has anything newer
  catching_up,    ///< it has a source, and the lag is unknown or above `following_lag_max`
  following,
  behind_retention,  ///< the source has dropped records that it missed; it reseeds from their state records
  diverged,          ///< a primary node has reported `region_history_differs`
  failed,            ///< the mirror cannot write; it reads no more
};

inline constexpr duration following_lag_max = std::chrono::seconds{2};

std::string_view to_string(follow_state state);

/// A linked node that shares this node's history: it has the same epoch, and is a primary, fenced for a planned switch,
/// or a follower.
struct follow_peer {
  node_id node;
  std::string name;
  bool is_primary = false;  ///< also while fenced; false for a sibling, which is another node of the follower
  bool ready = false;       ///< of a primary: its node is healthy. Of a sibling: its mirror has started
  std::string url = {};     ///< of a primary: its public URL
  bool silent = false;      ///< of a primary: see peer::silent. It is not chosen, but an open stream stays
  /// Of a primary: the epoch of a restore that this node's log does not show yet, or 0.
  std::uint64_t restore_epoch = 0;

  // Of a sibling, from its follow_status:
  follow_state state = follow_state::not_following;
  bool reaches_primary = false;
  timestamp closed = {};

  friend bool operator==(const follow_peer&, const follow_peer&) = default;
};

/// The source had dropped records that the mirror lacked, so their entities were reseeded from their state records.
struct reseed_report {
  timestamp from, until;  ///< the applied cuts before and after it
};

struct follow_status {
  follow_state state = follow_state::not_following;
  std::string source = {};       ///< the name of the node that it reads from, or empty
  bool reaches_primary = false;  ///< it can read from a primary node, so siblings may rely on it
  /// log_exchange::detach() has taken effect: no cut from the primary is being applied, and none will be.
  bool detached = false;
  timestamp closed = {};  ///< of the applied cut
  /// The mirror has all that the primary had committed this long ago. It is an upper bound, measured on one monotonic
  /// clock, and grows while the primary is unreachable. Nothing until the first cut after the node's start.
  std::optional<duration> lag = {};
  std::optional<error> problem = {};  ///< why it stopped, or why the last stream ended if none has worked since
  std::optional<reseed_report> last_reseed = {};     ///< since the node's start
  std::uint64_t sent_bytes = 0, received_bytes = 0;  ///< of frames, since the node's start
  std::uint32_t streams_served = 0;                  ///< the nodes that read from this one now
};

}  // namespace bv::runtime::region
