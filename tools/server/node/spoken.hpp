#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string_view>
#include <vector>

#include "protocols/edge/protocol.hpp"
#include "tools/server/node/telemetry/logging.hpp"
#include "tools/server/node/telemetry/request_log.hpp"

namespace bv::tools {

/// The protocols of a running node, which it takes through their lives (edge::service).
class spoken_protocols {
 public:
  /// Each gets a line in the log, and a watch, under its own name. `log` must outlive it.
  spoken_protocols(edge::protocol_list all, const edge::environment& around, logger& log);
  /// As stop(). Each goes before those that it lives on.
  ~spoken_protocols();

  /// Errors are those of the protocols.
  result<void> wait(const std::function<error()>& why);
  result<void> equip(edge::node_behind& node, edge::door_options& how);
  void offer(std::vector<std::unique_ptr<admin::operation>>& operations);
  /// The first is the last to serve: who sees HTTP may use the others as well.
  result<void> serve(edge::door& in);
  void announce_stop();
  /// drain() and stop() of all. Idempotent.
  void stop();

  // Threads: any.

  void take_up(const config::values& chosen);
  /// Also while it begins to serve: the first question may come before the last protocol is there.
  void measure(edge::metrics& page) const;
  void add_warnings(std::vector<std::string>& codes) const;
  /// 0 if there is none of that name, or it is not on TCP.
  [[nodiscard]] std::uint16_t port(std::string_view name) const;

 private:
  struct one {
    std::string_view name;
    std::unique_ptr<request_log> watch;
    std::unique_ptr<edge::service> service;
  };
  const edge::protocol_list all_;
  std::vector<one> made_;
  mutable std::mutex guard_;
};

}  // namespace bv::tools
