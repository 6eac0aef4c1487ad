// The part of a protocol that makes requests: an external service that sagas call, built from the node's config.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/config/table.hpp"
#include "protocols/edge/environment.hpp"
#include "runtime/note.hpp"
#include "sagas/engine/resilience/downstream.hpp"

namespace bv::edge {

/// What a service knows about the node that is about to start.
struct outbound_host {
  const config::values& config;            ///< outlives the client
  bool has_logins = false;                 ///< the node authenticates its callers
  bool apps_call_primary_service = false;  ///< of the applications that are on
};

/// Writes a line to the node's log. Threads: any.
using outbound_log =
    std::function<void(runtime::note_level, std::string_view component, std::string_view message, log_fields)>;

/// One node's client of the service. It outlives the node's sagas.
class outbound_client {
 public:
  virtual ~outbound_client() = default;

  /// What the sagas call. The node asks for it once.
  [[nodiscard]] virtual std::shared_ptr<sagas::downstream> downstream() = 0;
  /// Called once the data directory exists, unless the node only checks its config.
  virtual void start() = 0;
  /// The codes of the current warnings, for /readyz. Threads: any.
  [[nodiscard]] virtual std::vector<std::string> warnings() const = 0;
  /// Its part of environment::page_values.
  [[nodiscard]] virtual std::map<std::string, std::string> page_values() const = 0;
};

struct outbound_service {
  std::string name;  ///< by which sagas call it
  config::table settings;
  std::vector<std::string> warning_codes;  ///< those that the metric `bv_warning` lists
  /// The node creates this file in a new data directory, and skips `check` for a directory without it. An upgrade
  /// therefore cannot keep a node from starting.
  std::string marker_file;
  /// An error keeps the node from starting.
  std::function<result<void>(const outbound_host&)> check;
  /// The clock and the timer outlive the client.
  std::function<std::unique_ptr<outbound_client>(const outbound_host&, const runtime::clock&, sagas::timer&,
                                                 outbound_log)>
      make;
};

}  // namespace bv::edge
