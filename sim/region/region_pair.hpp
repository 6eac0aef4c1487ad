#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "sim/region/region_history.hpp"
#include "sim/region/region_operator.hpp"
#include "sim/world/world.hpp"

namespace bv::sim {

class region_host;

/// Makes two regions of a world's nodes, and holds what they share. It must exist before the nodes start, and outlive
/// them. One thread.
class region_pair {
 public:
  struct environment {
    const plan& what;
    world& in;
    trace& log;
    replica_book::complaint report;
    std::function<void(sim_node&)> start;  ///< starts a node that is down, unless a fault keeps it down
    /// A promotion has replaced this branch. Called before the new primary commits anything.
    std::function<void(const region_history::branch&)> replaced;
  };
  explicit region_pair(environment around);
  ~region_pair();

  /// Until then, nodes crash at the durable steps of role changes, as often as the plan says.
  void inject_crashes_until(timestamp end) { crashes_end_ = end; }
  [[nodiscard]] bool injects_crashes() const { return around_.in.time().now() < crashes_end_; }

  /// Starts a branch, unless the epoch is known.
  void on_promotion(const region_history::promotion& next);
  /// The checker of Raft for the primary of an epoch. Null if that is a single node.
  [[nodiscard]] replica_book* replicas_of(std::uint64_t epoch, std::string_view region);

  /// Whether the node follows, or may have followed before a promotion.
  [[nodiscard]] bool may_have_followed(std::uint16_t node) const;

  [[nodiscard]] const environment& around() const { return around_; }
  [[nodiscard]] region_history& history() { return history_; }
  [[nodiscard]] region_operator& operations() { return operations_; }
  [[nodiscard]] switchboard& board() { return board_; }
  /// By node number.
  [[nodiscard]] const std::vector<std::unique_ptr<region_host>>& hosts() const { return hosts_; }
  [[nodiscard]] std::vector<region_host*> hosts_of(std::string_view region) const;

 private:
  const environment around_;
  region_history history_;
  region_operator operations_{*this};
  switchboard board_;  ///< of the region links
  std::map<std::uint64_t, replica_book> replicas_;
  std::vector<std::unique_ptr<region_host>> hosts_;
  timestamp crashes_end_;
};

}  // namespace bv::sim
