#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/config/values.hpp"
#include "base/result.hpp"
#include "protocols/edge/metrics.hpp"

namespace bv::admin {
class operation;
}
namespace bv::http {
struct places;
}

namespace bv::edge {

class door;
struct door_options;
struct node_behind;

/// A protocol in a running node. Its life:
///
///     made ── wait ── equip ── serve ── announce_stop ── drain ── stop
///
/// All protocols of a node take each step before any takes the next. No two calls come at a time; only those that say so may block.
class service {
 public:
  virtual ~service() = default;

  /// The node has no cluster yet, and may wait for it as long as operators like: `why` says for what. Threads of `why`: any.
  virtual result<void> wait(std::function<error()>) { return {}; }
  /// Before the door is made: what is no way in, but guards all of them, may add to it.
  virtual result<void> equip(node_behind&, door_options&) { return {}; }
  /// Opens its way in. All that it asks of the node goes through `in`, which outlives it.
  virtual result<void> serve(door& in) = 0;

  /// Of TCP; 0: none.
  [[nodiscard]] virtual std::uint16_t port() const { return 0; }
  /// The paths that others may add to its port, until it serves.
  virtual http::places* places() { return nullptr; }
  /// Adds what operators can make it do; after equip().
  virtual void offer(std::vector<std::unique_ptr<admin::operation>>&) {}
  /// The keys that are live have other values from here on.
  virtual void take_up(const config::values&) {}
  virtual void measure(metrics&) const {}
  /// Adds to environment::warnings. Unlike the others, it may be called at any time; it must not block.
  virtual void add_warnings(std::vector<std::string>&) const {}

  /// Whoever looks for a node to ask is told to take another; who asks is still answered.
  virtual void announce_stop() {}
  /// Lets nobody in any more, answers what is under way and closes. Blocks. The node must still answer.
  virtual void drain() {}
  /// Nobody asks any more: ends its threads. Blocks.
  virtual void stop() {}
};

}  // namespace bv::edge
