#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "runtime/replication/types.hpp"
#include "storage/holdings/restored_part.hpp"

namespace bv::runtime {

/// A node of a cluster to others: the life of one data folder. A folder that was lost and made anew is another node, so
/// nobody is mistaken for whoever had the name and the address before.
using node_id = replication::server_id;

/// What a node says of itself when a link is made.
struct node_hello {
  node_id node;
  std::uint64_t cluster = 0;          ///< 0: belongs to none yet
  std::string name;                   ///< `[node] id`; its certificate is for this name
  std::string address;                ///< `HOST:PORT` where it listens for the others
  std::uint32_t feature_level = 1;    ///< what it understands: grows with the versions
  std::uint64_t members_version = 0;  ///< how much of the cluster's membership it knows; see membership
  bool has_log = false;               ///< its logs are not empty; means something while it belongs to no cluster
  storage::restored_part part = {};   ///< likewise
  std::string zone = {};              ///< `[node] zone`; empty if it has none
  friend bool operator==(const node_hello&, const node_hello&) = default;
};

/// What the transport knows of the process that has sent a hello.
struct peer_process {
  std::uint64_t instance = 0;  ///< differs between any two processes
  /// The address given to interconnect::connect() at which it has answered. Empty if it has only dialed in.
  std::string dialed_address = {};
};

/// The space that a received frame takes in its link's window. The sender gets it back when the last copy is
/// destroyed, so a receiver that keeps it until the frame is handled bounds its senders. May be null. Threads: any.
using frame_credit = std::shared_ptr<const void>;

/// Hears what comes from the other nodes. Threads: any; what comes over one link comes in order, one call at a time.
/// Must not block.
class interconnect_listener {
 public:
  virtual ~interconnect_listener() = default;
  /// Whether this node speaks with that one, whose name is proven by now. What is said is logged at both ends.
  virtual result<void> admit(const node_hello& other) = 0;
  /// After admit(): whether this process may have the node's link. The error `link_exists` is retried and not logged.
  virtual result<void> admit_process(const node_hello&, const peer_process&) { return {}; }
  /// Another node that was called does not speak with this one, and says why.
  virtual void on_refused(const error&) {}
  /// Frames can be sent to it from now on.
  virtual void on_link_up(const node_hello& to) = 0;
  /// No more; frames under way may be lost.
  virtual void on_link_down(node_id to) = 0;
  virtual void on_frame(node_id from, bytes frame, frame_credit credit = {}) = 0;
};

/// The network seam of a node: frames to the other nodes of its cluster. Two nodes share one link, whichever of them
/// dialed. A frame comes once, whole, and after those that were sent before it over the same link; or it is lost.
/// Threads: any.
class interconnect {
 public:
  static constexpr std::size_t frame_bytes_max = std::size_t{32} << 20;
  // Flow control; both ends rely on these values. A frame costs its size plus the overhead. A sender pauses while a
  // window is not returned, and a receiver returns released credit in steps.
  static constexpr std::size_t frame_overhead_bytes = 64;
  static constexpr std::size_t window_bytes = std::size_t{4} << 20, credit_step_bytes = std::size_t{256} << 10;
  /// A link has a backlog when so much is queued or not yet returned.
  static constexpr std::size_t backlog_bytes = std::size_t{1} << 20;

  virtual ~interconnect() = default;
  /// Begins to take part; `to` must outlive stop().
  virtual result<void> start(const node_hello& self, interconnect_listener& to) = 0;
  /// What it says of itself from now on, when a link is made.
  virtual void announce(const node_hello& self) = 0;
  /// Where others listen: links to all of them are made, and made
  /// again when they end. Its own address may be among them.
  virtual void connect(std::vector<std::string> addresses) = 0;
  /// Whether an address given to connect() is known to lead to the linked node `other`: it is the address in its hello,
  /// or a dial of it was answered by that node. False for a node that only dialed in.
  [[nodiscard]] virtual bool dials(node_id /*other*/) const { return true; }
  /// Ends the link with `other`. It is made again unless admit() rejects it.
  virtual void disconnect(node_id other) = 0;
  /// Queues a frame. Never blocks. False if it is dropped: there is no link, or too much is queued for it.
  virtual bool send(node_id to, bytes frame) = 0;
  /// As send(), but also drops the frame while the link has a backlog, so it never takes the space of other frames.
  virtual bool send_ephemeral(node_id to, bytes frame) = 0;
  /// What carries the link to `to`: "caf", or "legacy" for a peer of an earlier release. Empty: there is no link.
  [[nodiscard]] virtual std::string_view transport(node_id to) const = 0;
  /// No call comes once it has returned.
  virtual void stop() = 0;
};

}  // namespace bv::runtime
