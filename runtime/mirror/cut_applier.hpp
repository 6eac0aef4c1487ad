#pragma once

#include <deque>
#include <map>
#include <set>
#include <vector>

#include "runtime/log/log_cut.hpp"
#include "runtime/order/stamp_tracker.hpp"
#include "runtime/shards/shard.hpp"

namespace bv::runtime {

/// Applies a mirror's durable batches in the order of their stamps, and takes the snapshots that a leader would have
/// sent. Blocks on the disk. It must be the only writer of the entity index, and belongs to one actor.
class cut_applier {
 public:
  struct environment {
    storage::store& store;
    commit_listener& committed;
    const storage::batch_memory& memory;
    stamp_tracker& stamps;
    const aggregate_types& types;
    const limits& bounds;
    /// Gets the term of each batch before the batch can be read.
    std::function<void(storage::term_number)> on_term;
  };

  explicit cut_applier(const environment& around) : around_(around), shards_(around.stamps.committed().last.size()) {}

  /// Continues after what the derived store has.
  result<void> begin();
  /// Applies a bounded number of batches. True when all of `cut` is applied.
  result<bool> advance(const log_cut& cut);
  /// Of the last applied batch of each shard.
  [[nodiscard]] std::vector<storage::term_number> terms() const;

  [[nodiscard]] bool snapshots_due() const { return !due_.empty(); }
  /// Takes a bounded number of them. Only between two cuts.
  void take_snapshots();

 private:
  static constexpr std::size_t batches_per_step_max = 1024;
  /// Of all shards together.
  static constexpr std::size_t pages_size_bytes_max = std::size_t{4} << 20;
  static constexpr std::size_t snapshots_per_step_max = 16;
  /// Beyond it, an entity waits until it is due again.
  static constexpr std::size_t due_snapshots_max = 16'384;

  struct read_batch {
    storage::log_index index;
    shared_bytes data;
    storage::term_number term;
    timestamp stamp;
  };
  struct shard_state {
    storage::log_index applied;
    storage::term_number term;
    std::deque<read_batch> page;  ///< the batches after `applied`
  };

  result<void> read_page(storage::shard_id shard, storage::log_index through);
  result<void> apply_next(storage::shard_id shard);
  void note_update(const storage::entity_update& update, std::size_t event_count);
  void take_snapshot(const entity_key& key);

  const environment around_;
  std::vector<shard_state> shards_;
  std::deque<entity_key> due_;  ///< oldest first
  std::set<entity_key> is_due_;
};

}  // namespace bv::runtime
