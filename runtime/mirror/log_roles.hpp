// The offline steps that turn a primary's log into a mirror's and back. They run before the node is constructed, on a
// store that was opened with `catches_up = false`. Each can be repeated after a crash, and at every later start.
//
//     open → needs_rebuild()? → close, open with the derived data removed → prepare_as_…() → construct the node
//
// The derived data must go first: a store whose derived data is ahead of its log does not open. A single primary must
// reopen the store with `catches_up = true` after prepare_as_primary(); a mirror and a cluster member must not.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "runtime/mirror/mirror_cut.hpp"

namespace bv::storage {
class derived_store;
}

namespace bv::runtime {

/// A node's main log, and the cell of node_options::mirror. The cell has a cut only while the log is a mirror's.
struct role_log {
  storage::journal& journal;
  durable_cell& cell;
  std::uint16_t shards = 0;
  /// Optional. It spares a former primary the rebuild if Raft's own entries are all that follows the cut.
  const storage::derived_store* derived = nullptr;
};

/// A change of the primary, the same on every node.
struct log_promotion {
  mirror_cut at;              ///< from mirror::applied_with_cursors() of a node that has exactly this cut
  storage::term_number term;  ///< the first of the new epoch: storage::term_after_restore()
};

/// The shards whose logs the node does not have, in ascending order.
result<std::vector<storage::shard_id>> missing_shards(storage::journal& journal, std::uint16_t shard_count);

/// Whether the step that follows removes batches that may have been applied, or the log lacks shards. False once
/// that step has been done.
result<bool> needs_rebuild(const role_log& log, const log_promotion& promotion);

/// Makes the log a mirror's; call it before every start of a mirror. It discards staged batches after the stored cut. A
/// log without a stored cut, such as an empty or restored one, is taken whole, and the term of a restore is forgotten.
/// `rejoins`: the promotion that replaced this node's region. A former primary's log is truncated to its cut, unless it
/// is a mirror's already. Errors: those of the journal and the cell; `mirror_cut_corrupt`;
/// `region_mismatch` or `restored_part` if the log lacks shards, unless it rejoins.
result<void> prepare_as_mirror(const role_log& log, const std::optional<log_promotion>& rejoins = {});

/// Makes a mirror's log that of a primary: truncates it to the cut, and writes the cursors and the new term. A log that
/// is shorter stays so, and Raft completes it. No effect once the log is in the promotion's epoch.
///
/// In a cluster, give every founder the same charter, with a new cluster ID, new node IDs and `history = 0`. The founders
/// that have the cut then append the same configuration to it. Errors: as prepare_as_mirror().
result<void> prepare_as_primary(const role_log& log, const log_promotion& promotion);

}  // namespace bv::runtime
