#pragma once

#include <cstddef>
#include <map>
#include <optional>

#include "base/schema/cluster/frames.hpp"
#include "runtime/replication/types.hpp"
#include "runtime/time/supervised_clock.hpp"

namespace bv::runtime {

/// The clocks of the connected members, as origins (see clock_sample).
///
/// A delayed heartbeat makes its sender's clock appear to be behind. So each heartbeat echoes the last one received,
/// which bounds its age, and one that may be old never counts against this node's clock. Not thread-safe.
class clock_votes {
 public:
  using peer_id = replication::server_id;
  struct vote {
    timestamp machine_origin;
    std::optional<timestamp> verified_origin;  ///< of its node time, if that is verified
    duration received_at{};
  };

  explicit clock_votes(duration tolerance) : tolerance_(tolerance) {}

  void on_link_up(peer_id peer, duration monotonic) { links_[peer] = {.up_at = monotonic}; }
  void on_link_down(peer_id peer);
  void on_heartbeat(peer_id from, const frames::beat& heartbeat, const clock_sample& own);
  void expire(duration monotonic);

  [[nodiscard]] const std::map<peer_id, vote>& all() const { return votes_; }
  [[nodiscard]] std::size_t link_count() const { return links_.size(); }
  /// Whether a heartbeat has arrived over any link, even one too old to count.
  [[nodiscard]] bool has_heartbeats() const;
  [[nodiscard]] std::int64_t echo_for(peer_id peer) const;
  [[nodiscard]] std::size_t count_near(timestamp origin, duration distance_max) const;
  /// The median of the peers' clocks with which `quorum` peers agree.
  [[nodiscard]] std::optional<timestamp> agreed_by(std::size_t quorum) const;

 private:
  struct link {
    duration up_at{};
    std::optional<std::int64_t> echo_ns = {};
  };

  const duration tolerance_;
  std::map<peer_id, link> links_;
  std::map<peer_id, vote> votes_;
};

}  // namespace bv::runtime
