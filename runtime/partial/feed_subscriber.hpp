#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "base/schema/cluster/frames.hpp"
#include "runtime/cluster/interconnect.hpp"
#include "runtime/partial/event_coding.hpp"

namespace bv::runtime {

/// Keeps one shard's feed subscribed: at the leader if that is reachable, otherwise at another replica. While the source
/// knows no leader, the replicas are tried in turn. All members run on the shard's actor.
class feed_subscriber {
 public:
  struct environment {
    std::function<void(node_id, frames::subscribe)> send;
    /// The other nodes that are reachable and may hold the shard.
    std::function<std::vector<node_id>()> replicas;
    std::function<bool(node_id)> is_reachable;
    std::function<std::shared_ptr<const feed_filter>()> filter;
    std::function<storage::event_offset()> end;
    std::function<timestamp()> end_stamp;
    /// Gets the parts that continue at end(), or before it.
    std::function<void(frames::feed_part)> apply;
  };
  explicit feed_subscriber(environment around) : around_(std::move(around)) {}

  void on_part(node_id from, frames::feed_part part, std::uint64_t now_ms);
  /// Call it at least once a second, and with each heartbeat unless is_steady(). `is_awaited`: a request waits for the feed.
  void tick(std::uint64_t now_ms, bool is_awaited);
  /// The node is unreachable or silent.
  void on_lost(node_id peer, std::uint64_t now_ms);
  void unsubscribe();

  [[nodiscard]] node_id source() const { return source_; }
  /// As the source reports it.
  [[nodiscard]] node_id leader() const { return leader_; }
  [[nodiscard]] bool is_steady() const { return has_responded_ && leader_.value != 0; }

 private:
  /// A subscription is repeated, because the last part may have been lost.
  static constexpr std::uint64_t repeat_after_ms = 2'000, awaited_repeat_after_ms = 100;
  static constexpr std::uint64_t response_ms_max = 1'000, leaderless_ms_max = 50;

  void subscribe(node_id replica, std::uint64_t now_ms);
  void try_next_replica(std::uint64_t now_ms);

  const environment around_;
  node_id source_, leader_;
  node_id tried_last_;
  bool has_responded_ = false;
  std::uint64_t sent_ms_ = 0, heard_ms_ = 0;
  std::uint64_t sent_filter_ = 0, confirmed_filter_ = 0;
};

}  // namespace bv::runtime
