#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "runtime/replication/raft_group.hpp"

namespace bv::runtime {

/// Completes a replica's digest, and decides after a conflict whether this replica is the one that has diverged.
/// Runs on the shard's actor.
class replica_verifier {
 public:
  struct environment {
    storage::journal& log;
    replication::raft_group& group;
    replication::group_host& host;
    std::function<void(replication::server_id, const replication::mend_request&)> send;
    /// A peer is quarantined, or its log differs from this one.
    std::function<void(replication::server_id)> on_peer_differs;
  };
  /// After the group has started.
  replica_verifier(storage::shard_id shard, environment env);

  /// `peers`: the connected nodes.
  void tick(const std::set<replication::server_id>& peers);
  /// As group_listener's.
  void on_conflict(storage::log_index index);
  /// A peer has seen a conflict.
  void on_dispute() { is_round_wanted_ = true; }
  void receive(replication::server_id peer, const replication::mend_answer& response);
  /// The peer may return with another log.
  void forget(replication::server_id peer);

  /// The group must ignore such a peer.
  [[nodiscard]] bool differs_from(replication::server_id peer) const { return differences_.contains(peer); }
  [[nodiscard]] bool is_disputed() const { return !differences_.empty() || conflict_rounds_ >= disputed_rounds; }
  /// Whether a quorum of the voters has one history, and this replica has another.
  [[nodiscard]] bool has_diverged() const;
  [[nodiscard]] bool needs_ticks() const;

 private:
  static constexpr std::uint64_t round_interval_ms = 1000;
  /// Conflicts in this many rounds are a dispute even if no committed entries differ yet.
  static constexpr std::uint64_t disputed_rounds = 5;
  static constexpr std::uint64_t conflict_expiry_ms = 15'000;
  static constexpr std::size_t catch_up_page_bytes = std::size_t{64} << 10;
  static constexpr std::uint64_t catch_up_pause_ms = 40, catch_up_retry_ms = 60'000;

  /// What a peer has committed in place of this replica's entry.
  struct difference {
    storage::log_index index;
    std::uint64_t hash = 0;  ///< the fingerprint if that differs, otherwise the digest
    friend auto operator<=>(const difference&, const difference&) = default;
  };
  /// This replica's state when it asked. Responses count as long as the next round asks the same.
  struct question {
    storage::log_index index, last_final;
    storage::term_number term;
    friend bool operator==(const question&, const question&) = default;
  };

  void catch_up();
  void start_round(const std::set<replication::server_id>& peers);
  void compare(replication::server_id peer, const storage::digest_point& own, const storage::digest_point& theirs);

  const storage::shard_id shard_;
  const environment env_;
  bool is_reading_ = false, is_round_wanted_ = false, has_new_conflict_ = false;
  std::uint64_t catch_up_at_ms_ = 0, round_at_ms_ = 0, conflict_at_ms_ = 0, conflict_rounds_ = 0;
  storage::log_index conflict_index_;
  question asked_;
  std::uint64_t session_ = 0;
  std::map<replication::server_id, difference> differences_;
  std::set<replication::server_id> comparing_;  ///< peers for which the journal is being read
  std::set<replication::server_id> shorter_;    ///< peers whose logs end before asked_.last_final
  bool is_leader_shorter_ = false;
  std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);
};

}  // namespace bv::runtime
