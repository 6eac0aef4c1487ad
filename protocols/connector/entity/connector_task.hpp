#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "protocols/connector/delivery/event_source.hpp"
#include "runtime/gateway.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::connector {

/// What the connectors of a node work with. What it refers to must outlive them.
struct connector_host {
  runtime::gateway& entities;  ///< without authorization
  event_store store;
  std::string node_name;
  timestamp started_at;  ///< before the node accepted its first command
  /// Writes a line to the node's log. `problem` is null if it is not a warning.
  std::function<void(std::string_view message, const std::string& connector, const error* problem)> log;
  runtime::tracer* tracer = nullptr;  ///< may be null
  /// Whether every node of the cluster can read the positions of incoming connectors. Threads: any.
  std::function<bool()> can_store_positions = [] { return true; };
};

/// What a node has done for one connector since it started.
struct connector_figures {
  std::uint64_t delivered = 0, failed = 0, losses = 0;
  bool failing = false;
  std::optional<std::uint64_t> lag_records = {};  ///< at present; only of a consumer that measures it
};

/// Work that is done in turns, without a thread or clock of its own. Its constructor takes a function `wake`, which it
/// calls on any thread to request a turn. It can be destroyed between any two turns.
class connector_task {
 public:
  virtual ~connector_task() = default;

  /// Does what is due, and returns when the next turn is due if nothing else happens. May read the disk.
  virtual std::optional<timestamp> turn(timestamp now) = 0;
  /// The events that it sends at present. These need a turn, and so do control_events() and changes of leadership.
  [[nodiscard]] virtual std::span<const runtime::event_interest> sent_events() const { return {}; }
  [[nodiscard]] virtual connector_figures figures() const { return {}; }

  /// The node is stopping. Further turns only complete and report what is in flight.
  virtual void wind_up() {}
  /// After wind_up(): nothing is left to do.
  [[nodiscard]] virtual bool rests() const { return true; }
};

}  // namespace bv::connector
