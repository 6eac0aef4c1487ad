// Decides from a node's copy of the queues which operations it proposes. The store validates them.
#pragma once

#include <vector>

#include "protocols/mqtt/domain/server/environment.hpp"
#include "protocols/mqtt/domain/server/router.hpp"

namespace bv::mqtt {

/// Assigns the backlog of shared subscriptions to connected members in turn, in at most about `size_bytes_max`. A group
/// is dispatched by the node of its first connected member. A throttled member gets one message at a time.
std::vector<broker::operation> dispatch_groups(router& queues, const session_store& store, std::uint64_t lease,
                                               std::size_t size_bytes_max, const server_options& options);

struct limit_breach {
  broker::operation remedy;
  std::string name;  ///< a client ID, or the filter of a shared subscription
  std::string_view limit;
};

struct queue_survey {
  std::vector<limit_breach> breaches;
  broker::checkpoint checkpoint;
  std::size_t memory_bytes = 0;
};

/// Finds the queues beyond a limit, and the oldest message that is still needed.
queue_survey survey_queues(router& queues, const session_store& store, const server_options& options, timestamp now);

/// Whether a node without clients should commit this checkpoint. If no node did, retention would remove messages after
/// the stored checkpoint, and the next start would take that for a loss.
bool should_advance(const session_store& store, const broker::checkpoint& checkpoint, bool has_lease);

/// The queues that may have had messages up to `lost_through`, which the journal no longer has.
std::vector<limit_breach> queues_with_gap(const session_store& store, std::uint64_t lost_through);

}  // namespace bv::mqtt
