// The record is the list of promotions. Only a follower promotes, and it has the primary's record, so of two records one
// is always a prefix of the other.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/schema/cluster/region.hpp"
#include "runtime/mirror/log_roles.hpp"

namespace bv::runtime::region {

// The cells of a site_folder.
inline constexpr std::string_view state_cell = "state", cut_cell = "cut", backlog_cell = "backlog",
                                  addresses_cell = "addresses";

/// Nothing if the cell was never written. Errors: `region_state_corrupt`, and the cell's.
result<std::optional<stored>> read_state(durable_cell& cell);
result<void> write_state(durable_cell& cell, const stored& state);

/// The epoch of the last promotion; 0 if there was none.
std::uint64_t record_epoch(const stored& state);
/// Whether the last promotion made this node's region the primary.
bool promoted_here(const stored& state);
/// How many promotions the node's log has not been prepared for.
std::size_t promotions_pending(const stored& state);
/// A handover makes the follower the primary.
inline bool is_handover(operation_kind kind) {
  return kind == operation_kind::switch_over || kind == operation_kind::promote;
}
/// Whether a handover may still end the current epoch.
bool handover_open(const stored& state);

void append_promotion(stored& state, promotion decided);
/// Takes a longer record and newer operations from another node. Returns whether `state` has changed.
bool adopt(stored& state, const standing& other);
/// The role that a former primary must have: fenced after a promotion, and while a handover is open.
role role_by_record(const stored& state);

storage::term_number first_term(const promotion& promoted);
/// The part of the node's log that all pending promotions keep. There must be one. Error: `mirror_cut_corrupt`.
result<log_promotion> kept_history(const stored& state);

/// What a fenced node rejects writes with.
error fenced_error(const stored& state);

/// The charter of a new cluster of the nodes in `members`. Its IDs depend only on the other arguments and the nodes'
/// names, so all nodes compute the same. Without founders, the result has none either.
frames::charter make_charter(const frames::charter& members, std::uint16_t shards, role founded_as,
                             std::uint64_t epoch);
/// Null if no founder has this name.
const frames::founder* find_founder(const frames::charter& cluster, std::string_view node);

}  // namespace bv::runtime::region
