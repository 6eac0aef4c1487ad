#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "runtime/random.hpp"
#include "sim/plan/plan.hpp"
#include "sim/trace/trace.hpp"
#include "sim/world/event_heap.hpp"

namespace bv::sim {

/// Messages between the ends of links, which are named: "clients", "n1", "processor". They come after a delay that is
/// drawn for each, so they overtake each other; they may be lost or come twice. One thread.
class network {
 public:
  /// With `link_streams`, each direction of each link draws from its own random stream.
  network(event_heap& time, trace& log, std::uint64_t seed, link_conditions usual, bool link_streams = false);

  /// Calls `arrive` when the message comes: never, once or twice. `what` is for the trace.
  void send(const std::string& from, const std::string& to, const std::string& what, std::function<void()> arrive);

  /// As send(), over one connection: in order and once; what is lost on the way is sent again, and holds up what comes
  /// behind it. Only a cut loses it. `last_arrives` is the connection's own, and moves.
  void stream(const std::string& from, const std::string& to, timestamp& last_arrives, std::function<void()> arrive);

  [[nodiscard]] bool is_cut(const std::string& from, const std::string& to) const { return between(from, to).cut; }

  /// What messages from `from` to `to` meet from now on.
  void set(const std::string& from, const std::string& to, const link_conditions& now);
  void reset(const std::string& from, const std::string& to) { links_.erase({from, to}); }
  /// From now on, these are the usual conditions from `from` to `to`.
  void set_usual(const std::string& from, const std::string& to, const link_conditions& usual) {
    usual_links_[{from, to}] = usual;
  }
  [[nodiscard]] bool has_faults() const { return !links_.empty(); }
  /// All links are as they usually are.
  void heal();

  /// While all nodes are suspended, the timers of their connections are held back.
  void set_suspended(bool suspended);
  /// Runs `action` now, or when the suspension ends.
  void when_running(std::function<void()> action);
  [[nodiscard]] timestamp resumed_at() const { return resumed_at_; }

 private:
  [[nodiscard]] const link_conditions& between(const std::string& from, const std::string& to) const;
  [[nodiscard]] runtime::random_source& random_of(const std::string& from, const std::string& to);

  event_heap& time_;
  trace& log_;
  const std::uint64_t seed_;
  const bool has_link_streams_;
  runtime::random_source lots_;
  std::map<std::pair<std::string, std::string>, runtime::random_source> link_streams_;
  const link_conditions usual_;
  std::map<std::pair<std::string, std::string>, link_conditions> links_, usual_links_;
  bool suspended_ = false;
  timestamp resumed_at_;
  std::vector<std::function<void()>> held_back_;
};

/// A delay of the span, drawn.
duration draw(const span& from, runtime::random_source& lots);

}  // namespace bv::sim
