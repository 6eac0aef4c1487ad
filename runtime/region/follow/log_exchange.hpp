#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "runtime/clock.hpp"
#include "runtime/gateway.hpp"
#include "runtime/note.hpp"
#include "runtime/region/follow/follow_status.hpp"

namespace caf {
class actor_system;
}

namespace bv::runtime {
class node;
}

namespace bv::runtime::region {

struct exchange_options {
  std::string name;        ///< of this node, in the form of follow_peer::name
  std::uint64_t seed = 0;  ///< must differ between the starts of a node
  /// Sends a frame to the log_exchange of a linked node. False if it was dropped. Threads: any; must not block.
  std::function<bool(node_id to, bytes frame)> send;
  /// `writes = "reject"`: clients get `region_read_only`, except for the commands of `always_forwarded_types`.
  bool rejects_writes = false;
  std::vector<std::string> always_forwarded_types = {};  ///< identity and audit
  std::string primary_url = {};                          ///< for errors, until a primary node has told its own
  note_handler notes = [](const note&) {};
};

/// Moves the log and requests between this node and the other nodes of both regions, on an actor of its own. Every node
/// serves its log. A node with a mirror also reads from a source and forwards writes; any other executes them.
/// Threads: any.
class log_exchange {
 public:
  /// `local` and `time` must stay until stop() has finished. Nothing happens before start().
  log_exchange(caf::actor_system& system, node& local, const clock& time, exchange_options options);
  /// After stop() has finished, unless start() was never called.
  ~log_exchange();

  /// Call it once `local` has started. Frames that arrive earlier are dropped.
  void start();
  /// Fails the forwarded requests, and calls `stopped` on some thread once nothing uses `local` or `send` any more.
  /// It waits for no other node and no disk, so it also serves when a simulated process dies. It may be repeated.
  void stop(std::function<void()> stopped);

  void on_frame(node_id from, bytes frame, frame_credit credit = {});
  void on_link_down(node_id peer);
  /// A frame has just arrived that `peer` sent at `sent_at` by its wall clock.
  void on_clock_reading(node_id peer, timestamp sent_at);
  /// Replaces the nodes that this one may read from or forward to. Requests that wait for an omitted node fail.
  void set_peers(std::vector<follow_peer> peers);
  /// While detached, the node reads only from a sibling with a later cut. Writes are still forwarded.
  void detach(bool detached);

  [[nodiscard]] follow_status status() const;

  /// The gateway of a follower. Commands, and views with `at_least`, go to a primary node and are responded to once the
  /// mirror has their outcome; the rest goes to `local`. Commands with origin::node are never rejected as read-only.
  /// Errors: `primary_unreachable`, `region_read_only`, `link_lost`, `mirror_behind`, and those of the primary.
  gateway& forwarding();

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::runtime::region
