#pragma once

#include <functional>
#include <map>
#include <memory>
#include <shared_mutex>
#include <string_view>

#include "protocols/cluster/channel/outbox.hpp"
#include "runtime/cluster/interconnect.hpp"

namespace bv::cluster {

/// The sending side of a link.
struct route {
  std::shared_ptr<outbox> box;
  std::function<void()> wake;  ///< tells the link that its box has frames; any thread
  std::string_view transport;  ///< a literal
};

/// Which nodes frames can be sent to. Threads: any.
class link_directory {
 public:
  void add(runtime::node_id node, route to);
  /// Closes the node's box. False if it has none, or another one than `only`.
  bool remove(runtime::node_id node, const outbox* only = nullptr);
  /// Nothing can be sent to anybody any more.
  void clear();
  /// Empty: no link.
  [[nodiscard]] std::string_view transport(runtime::node_id node) const;
  [[nodiscard]] bool has(runtime::node_id node) const { return !transport(node).empty(); }
  /// False: no link, or no room.
  bool send(runtime::node_id to, bytes frame, frame_priority priority = frame_priority::normal) const;

 private:
  mutable std::shared_mutex guard_;
  std::map<runtime::node_id, route> routes_;
};

}  // namespace bv::cluster
