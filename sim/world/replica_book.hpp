#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "runtime/replication/types.hpp"
#include "sim/world/quorum/voter_book.hpp"
#include "storage/journal.hpp"
#include "storage/types.hpp"

namespace bv::sim {

/// A restored cluster has new node ids: each restore adds this much.
inline constexpr std::uint64_t node_ids_per_restore = 1000;

/// What the replicas of a cluster's shards tell one another and commit,
/// held against what is on their disks. Nodes go by their ids. One thread.
class replica_book {
 public:
  using complaint = std::function<void(std::string_view invariant, std::string what)>;
  /// `founders`: how many voters a shard is assumed to have until a configuration entry names them.
  replica_book(std::size_t founders, complaint broken) : voters_(founders), broken_(std::move(broken)) {}

  /// A node begins to write a batch at the end of its log.
  void appended(std::uint64_t node, storage::shard_id shard, storage::log_index index, bytes_view data);
  /// A batch is on a node's disk now.
  void written(std::uint64_t node, storage::shard_id shard, storage::log_index index, bytes_view data);
  /// A node, which is in `now`, drops all batches from there on.
  void truncated(std::uint64_t node, storage::shard_id shard, storage::log_index from, storage::term_number now);
  /// A node holds `data` to be committed at that place. True if nobody told it before.
  bool add(std::uint64_t node, storage::shard_id shard, storage::log_index index, bytes_view data);
  /// The batch as it was when it was first held to be committed.
  [[nodiscard]] const bytes& whole(storage::shard_id shard, storage::log_index index) const {
    return committed_.at({shard, index}).data;
  }
  /// A node, which is in `now`, is the first to hold everything up to `index` to be committed.
  void first_to_commit(std::uint64_t node, storage::shard_id shard, storage::log_index index, storage::term_number now);

  /// A new cluster continues the logs after `cut`, by shard. Everything else is forgotten.
  void restored(const std::vector<storage::log_index>& cut);

  /// Whether the node was seen to lead that term.
  [[nodiscard]] bool leads(std::uint64_t node, storage::shard_id shard, storage::term_number term) const {
    const auto leader = leaders_.find({shard, term.value});
    return leader != leaders_.end() && leader->second == node;
  }

  /// A process of the node begins.
  void started(std::uint64_t node);
  /// It leads a shard for the first time; its logs have taken effect there so far, by shard.
  void serves(std::uint64_t node, const std::vector<storage::log_index>& taken_in);

  /// What the sender's disk holds of the shard at that moment.
  struct on_disk {
    storage::hard_state hard;
    storage::log_index last;
  };
  void sent(std::uint64_t from, std::uint64_t to, storage::shard_id shard, const replication::body& what,
            const on_disk& disk);

 private:
  struct batch {
    std::uint64_t hash = 0;
    storage::term_number term;
    bytes data;
  };
  using place = std::pair<storage::shard_id, storage::log_index>;
  using shard_term = std::pair<storage::shard_id, std::uint64_t>;

  void vote(std::uint64_t voter, std::uint64_t candidate, const shard_term& in);
  void lead(std::uint64_t node, const shard_term& in);

  voter_book voters_;
  const complaint broken_;
  std::map<place, batch> committed_;
  std::map<storage::shard_id, storage::log_index> restored_through_;
  std::map<storage::shard_id, storage::log_index> ends_;                                    ///< of what is committed
  std::map<std::uint64_t, std::map<storage::shard_id, storage::log_index>> ends_at_start_;  ///< by node
  std::map<place, std::map<std::uint64_t, std::uint64_t>> held_;  ///< on disks: hashes by node
  /// What a node told the leader of a term last that it has, by shard and node.
  struct told {
    std::uint64_t term = 0, last = 0;
  };
  std::map<std::pair<storage::shard_id, std::uint64_t>, told> told_;
  std::map<shard_term, std::map<std::uint64_t, std::uint64_t>> votes_;  ///< candidates by voter
  std::map<shard_term, std::uint64_t> leaders_;
};

}  // namespace bv::sim
