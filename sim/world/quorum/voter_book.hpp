#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "storage/types.hpp"

namespace bv::sim {

/// The voters of each shard, as the configuration entries in the logs name them. Nodes go by their IDs. One thread.
///
/// A server uses the newest configuration in its log, even before that is durable or committed (Ongaro's thesis,
/// 4.1). During a change, a quorum of either the old or the new configuration is therefore accepted.
class voter_book {
 public:
  using node_set = std::set<std::uint64_t>;
  /// How many voters agree, and how many are a quorum.
  struct tally {
    std::size_t count = 0, quorum = 0;
    [[nodiscard]] bool has_quorum() const { return count >= quorum; }
  };

  /// While no configuration of a shard is known, any majority of `founders` nodes is a quorum.
  explicit voter_book(std::size_t founders) : founders_(founders) {}

  /// The node's log has `data` at `index`, which replaces what it had there.
  void stored(std::uint64_t node, storage::shard_id shard, storage::log_index index, bytes_view data);
  /// The node's log ends before `from`.
  void truncated(std::uint64_t node, storage::shard_id shard, storage::log_index from);
  void committed(storage::shard_id shard, storage::log_index index, bytes_view data);
  /// The committed batches from `from` on are lost.
  void lost(storage::shard_id shard, storage::log_index from);
  /// A new cluster continues the logs after `cut`, by shard. The configurations up to there do not apply to it.
  void restored(const std::vector<storage::log_index>& cut);

  /// Whether the node votes in the newest committed configuration.
  [[nodiscard]] bool is_committed_voter(std::uint64_t node, storage::shard_id shard) const;
  /// Counts the `holders` of the batch at `index`, which `node` commits.
  [[nodiscard]] tally count_copies(std::uint64_t node, storage::shard_id shard, storage::log_index index,
                                   const node_set& holders) const;
  /// Counts the `supporters` that voted for `node` in `term`.
  [[nodiscard]] tally count_votes(std::uint64_t node, storage::shard_id shard, storage::term_number term,
                                  const node_set& supporters) const;

 private:
  struct configuration {
    storage::term_number term;
    node_set voters;
  };
  using history = std::map<storage::log_index, configuration>;

  [[nodiscard]] std::optional<configuration> decode(storage::shard_id shard, storage::log_index index,
                                                    bytes_view data) const;
  [[nodiscard]] const history& stored_by(std::uint64_t node, storage::shard_id shard) const;
  [[nodiscard]] const history& committed_in(storage::shard_id shard) const;
  /// The tally of the first of `candidates` in which `nodes` are a quorum, or else that of the last.
  [[nodiscard]] tally count_in(const std::vector<const configuration*>& candidates, const node_set& nodes) const;

  const std::size_t founders_;
  const history empty_{};
  std::vector<storage::log_index> cut_;                                    ///< by shard; empty without a restore
  std::map<std::pair<storage::shard_id, std::uint64_t>, history> stored_;  ///< by shard and node
  std::map<storage::shard_id, history> committed_;
};

}  // namespace bv::sim
