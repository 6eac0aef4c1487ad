// Active-active writes (docs/develop/active-active.md).
//
//   mergeable command ──> local_decisions ──> outbox (the local cluster's log) ──> importer ──> primary ──> mirror
//                               ^                        │                            ^
//                               └────── outbox_log <─────┘                         backlog (also takes rejected records)
//                                           └──> read models and live subscribers
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "runtime/clock.hpp"
#include "runtime/gateway.hpp"
#include "runtime/note.hpp"

namespace caf {
class actor_system;
}

namespace bv::storage {
class journal;
}

namespace bv::runtime {
class durable_cell;
class node;
struct node_options;
}  // namespace bv::runtime

namespace bv::runtime::region {

struct merger_options {
  std::uint16_t region_number = 0;
  bool follows = false;  ///< the node is a follower
  std::uint64_t seed = 0;
  note_handler notes;
};

/// A node's part in merging, in any role. Call configure_main(), on a follower configure_local(), then start().
/// Threads: any, after start().
class merger {
 public:
  /// `backlog` is the cell of backlog.hpp. Everything that is passed by reference must outlive stop().
  merger(caf::actor_system& system, const clock& time, durable_cell& backlog, merger_options options);
  ~merger();
  merger(const merger&) = delete;
  merger& operator=(const merger&) = delete;

  /// Sets the region's number for stamps and, on a follower, the pending events. `options` has its aggregates.
  void configure_main(node_options& options);
  /// Adds the outbox and its retention to the local cluster's node.
  void configure_local(node_options& options) const;

  /// On a follower, `local` is the local cluster's node, and `primary` forwards commands and responds once the mirror has
  /// applied them. On a primary, `local` is null and `primary` is `main.entities()`. Not for a fenced node.
  /// The nodes need not be ready. `journal` is that of `main`.
  void start(node& main, storage::journal& journal, node* local, gateway& primary);

  /// For a follower's clients. It decides mergeable commands in this region, and passes the rest to start()'s `primary`.
  gateway& entities();
  /// The commands in the outbox and the backlog that the primary has not confirmed, including those it rejected.
  [[nodiscard]] std::uint64_t pending() const;

  /// Fails the waiting requests with `stopping`, and calls `stopped` on any thread. Call it before the nodes stop.
  void stop(std::function<void()> stopped);

 private:
  struct parts;
  std::shared_ptr<parts> parts_;
};

}  // namespace bv::runtime::region
