#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "base/schema/cluster/region.hpp"
#include "base/time.hpp"
#include "runtime/region/follow/follow_status.hpp"
#include "runtime/region/link/peers.hpp"

namespace bv::runtime::region {

/// "primary", "fenced", "follower"
std::string_view name_of(role value);
/// "switch", "promote", "rejoin", "reseed"
std::string_view name_of(operation_kind value);
/// "running", "failed", "done"
std::string_view name_of(operation_state value);

/// The newest operation that a node knows of, wherever it was started. It is stored, so it outlives the restart that it
/// causes. Poll until `state` is not `running`; a greater `id` means that a later operation has replaced it.
struct operation_status {
  std::uint64_t id = 0;
  operation_kind kind = {};
  operation_state state = {};
  std::string node;  ///< where it was started
  /// While it runs: "fencing", "catching_up", "deciding", "restarting", "electing" or "connecting". Otherwise empty.
  std::string step;
  std::string detail;  ///< what the step waits for, as a sentence without a final period
  problem failure;     ///< if it has failed
};

struct node_status {
  std::string name;  ///< `NODE.REGION`
  std::string region;
  region::role role = {};
  std::uint64_t epoch = 0;
  bool self = false;
  bool ready = false;
  bool silent = false;  ///< see peer::silent
  std::string url;
  // Of a follower:
  region::follow_state follow_state = {};
  problem follow_problem;
  std::string source;
  timestamp closed;
  duration lag{};          ///< while it is unknown: the uptime for this node, and 0 for others
  bool lag_known = false;  ///< false until the first cut after the node's start
  bool missing = false;    ///< a member of either cluster without a link; it is also `silent`
};

struct status {
  std::string deployment;
  node_status self;
  std::string primary_region;  ///< empty if this follower has not heard of it yet
  std::string primary_url;
  std::uint64_t epoch = 0;         ///< of the last promotion; 0 before the first
  std::vector<node_status> nodes;  ///< this one, the linked ones and the other members of their clusters, by name
  std::vector<rejected_link> rejected;
  std::vector<promotion> promotions;  ///< oldest first
  std::optional<operation_status> operation;
  std::optional<rejoin_report> last_rejoin;  ///< of this node
  std::optional<reseed_report> last_reseed;  ///< of this node, since its start
  /// The node has just started, and waits at most `linking_wait_max` for the other region. It is not ready meanwhile.
  bool linking = false;
  std::uint64_t outbox_pending = 0;  ///< mergeable writes that the primary does not have yet
  std::uint64_t sent_bytes = 0, received_bytes = 0;
  /// Why the follower could not be promoted now, with the remedy. No code if it could, and during a role change.
  problem promotion_obstacle = {};
};

struct operation_request {
  operation_kind kind = {};
  /// For `promote`. On a follower: although a primary is linked and writable. On a node that is fenced for a switch:
  /// cancels the switch without the follower's agreement.
  bool force = false;
  bool dry_run = false;  ///< only checks, and reports what would happen
};

/// What an operation will do, as far as that is known at its start.
struct operation_plan {
  std::uint64_t id = 0;  ///< 0 for a dry run. If the same operation is running already, this is its ID
  operation_kind kind = {};
  std::string primary_region;       ///< afterwards; may be empty for a reseed
  timestamp cut;                    ///< `promote`: the follower's current cut; `rejoin`: the promotion's
  duration lag{};                   ///< `switch` and `promote`
  std::uint64_t lost_commands = 0;  ///< `rejoin`: this node's records past the cut
  std::vector<std::string> steps;   ///< sentences
};

/// JSON objects with camelCase names, times in RFC 3339 and `lagMs`. The status also has `lastPromotion`. What is absent
/// is left out.
std::string to_json(const status& value);
std::string to_json(const operation_plan& value);

}  // namespace bv::runtime::region
