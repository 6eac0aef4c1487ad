#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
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
  /// A node has removed its whole log of the shard.
  void dropped(std::uint64_t node, storage::shard_id shard);
  /// A node holds `data` to be committed at that place. True if nobody told it before.
  bool add(std::uint64_t node, storage::shard_id shard, storage::log_index index, bytes_view data);
  [[nodiscard]] storage::log_index last_committed(storage::shard_id shard) const { return ends_.at(shard); }
  /// The batch as it was when it was first held to be committed.
  [[nodiscard]] const bytes& whole(storage::shard_id shard, storage::log_index index) const {
    return committed_.at({shard, index}).data;
  }
  /// A node, which is in `now`, is the first to hold everything up to `index` to be committed.
  void first_to_commit(std::uint64_t node, storage::shard_id shard, storage::log_index index, storage::term_number now);

  /// A new cluster continues the logs after `cut`, by shard. Everything else is forgotten.
  void restored(const std::vector<storage::log_index>& cut);

  // Voters that run on a copy of their data directory (mistakes/replica_book_rollbacks.cpp).

  /// The node has forgotten its votes, and its batches after `kept`. `is_duplicate`: only one of its two processes has.
  void rolled_back(std::uint64_t node, storage::shard_id shard, storage::log_index kept, bool is_duplicate);
  /// All nodes agree again, so nothing more can be lost.
  void end_rollbacks() { rollbacks_.clear(); }
  [[nodiscard]] bool has_rollbacks() const { return !rollbacks_.empty(); }
  /// The disk of a starting node shows that the log is committed up to `through`.
  void remembers(std::uint64_t node, storage::shard_id shard, storage::log_index through);
  /// Whether batches were lost while two processes voted as one member. Either history can then win.
  [[nodiscard]] bool has_fork() const { return has_fork_; }
  /// Whether the node considers a lost batch committed.
  [[nodiscard]] bool is_diverged(std::uint64_t node) const;
  [[nodiscard]] std::set<storage::shard_id> shards_with_losses() const {
    std::set<storage::shard_id> shards;
    for (const auto& [where, content] : lost_) shards.insert(where.first);
    return shards;
  }
  /// `handler` is told that the committed batches from an index on are lost, before others replace them.
  void on_loss(std::function<void(storage::shard_id, storage::log_index)> handler) { on_loss_ = std::move(handler); }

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

  using replica = std::pair<storage::shard_id, std::uint64_t>;  ///< a shard and a node
  struct rollback {
    storage::log_index kept;
    std::uint64_t term = 0;  ///< the latest in which it may have made a promise
    bool is_duplicate = false;
  };

  [[nodiscard]] static bool is_same(const batch& original, const batch& told);
  /// `with_rolled_back`: whether the nodes that may have forgotten the batch are added or removed.
  [[nodiscard]] voter_book::node_set holders_of(const place& where, const batch& content, bool with_rolled_back) const;
  /// Whether the batch has no quorum without the nodes that may have forgotten it.
  [[nodiscard]] bool is_at_risk(const place& where, const batch& content) const;
  /// Whether that node, or with 0 any node, may have forgotten a promise of the term.
  [[nodiscard]] bool is_forgotten(const shard_term& term, std::uint64_t node = 0) const;
  /// Notes a loss that the commit of `told` reveals. Returns false if the node is left with the lost history.
  bool follows_history(std::uint64_t node, const place& where, const batch& told);
  void lose_from(const place& first);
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
  std::map<replica, rollback> rollbacks_;
  std::set<std::pair<shard_term, std::uint64_t>> excused_leaders_;  ///< of terms that a voter has forgotten
  std::map<replica, storage::log_index> known_committed_;
  std::map<replica, storage::log_index> diverged_from_;
  std::multimap<place, batch> lost_;
  bool has_fork_ = false;
  std::function<void(storage::shard_id, storage::log_index)> on_loss_ = [](storage::shard_id, storage::log_index) {};
};

}  // namespace bv::sim
