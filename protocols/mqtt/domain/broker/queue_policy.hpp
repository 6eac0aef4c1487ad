// Decides from a node's copy of the queues which operations it proposes. The partition validates them, so it does no
// harm if several nodes propose the same.
#pragma once

#include <vector>

#include "protocols/mqtt/domain/broker/environment.hpp"
#include "protocols/mqtt/domain/broker/router.hpp"

namespace bv::mqtt {

/// Assigns the backlog of shared subscriptions to connected members in turn, in at most about `size_bytes_max`, and
/// moves it to and from the rows. A group is dispatched by the node of its first connected member. A throttled member
/// gets one message at a time.
std::vector<broker::operation> dispatch_groups(router& queues, std::size_t size_bytes_max,
                                               const server_options& options);

/// The next step for each session of a partition that is due to be diverted, spilled or parked.
std::vector<broker::operation> move_to_rows(router& queues, std::uint16_t partition, std::size_t size_bytes_max,
                                            const server_options& options, timestamp now);

struct limit_breach {
  broker::operation remedy;
  std::string name;  ///< a client ID, or the filter of a shared subscription
  std::string_view limit;
};

struct queue_survey {
  std::vector<limit_breach> breaches;
  std::vector<broker::checkpoint> checkpoints;  ///< by partition
  std::size_t memory_bytes = 0;
};

/// Finds the oldest message that each of the first `partitions` still needs, and the queues that take too much memory
/// or log. It marks those that can be moved to the rows, and reports the others.
queue_survey survey_queues(router& queues, std::size_t partitions, const server_options& options, timestamp now);

/// Whether a node without clients should commit this checkpoint. If no node did, retention would remove messages after
/// the stored checkpoint, and the next start would take that for a loss.
bool should_advance(const session_store& store, const broker::checkpoint& checkpoint, bool has_lease);

/// The queues that may have had messages up to `lost_through`, which the journal no longer has.
std::vector<limit_breach> queues_with_gap(const session_store& store, std::uint64_t lost_through);

/// Ends the disconnected companions whose sessions have ended.
std::vector<broker::operation> end_orphans(router& queues);

}  // namespace bv::mqtt
