#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "base/result.hpp"
#include "protocols/edge/door/door.hpp"
#include "runtime/node/node.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/program.hpp"
#include "tools/server/node/telemetry/logging.hpp"

namespace bv::tools {

/// A whole node: store, shards, read models, sagas, and the protocols that lead to them.
///
///   start()   opens the folder, answers on HTTP at once (/healthz 200, /readyz 503) and recovers in the background;
///             when every shard serves: /readyz 200, then the sample data
///   stop()    /readyz 503, no new connections, what was accepted is answered, the shards finish, the store closes
class running_node {
 public:
  /// `log` must outlive it. In a cluster it waits, the first time, until the other seeds
  /// are there, or `cancelled`. Errors are those of the store, of the way into the cluster
  /// and of the protocols' start. `on_restart_wanted` is called on any thread when wants_restart() becomes true.
  static result<std::unique_ptr<running_node>> start(
      const node_config& config, const program& of, logger& log,
      const std::function<bool()>& cancelled = [] { return false; }, std::function<void()> on_restart_wanted = [] {});
  /// What start() would reject of `loaded`, which is from with_loaded_domains(): routes, roles, policies, retention
  /// rules, connectors and stored data. It changes nothing in the data directory, which a node may be using, and
  /// contacts nobody. `warn` hears of what could not be checked.
  static config_problems check(const node_config& config, const program& loaded, const runtime::note_handler& warn);
  /// As stop().
  ~running_node();

  /// Serves on for `[node] stop_delay_ms`, if it does, then blocks until all is finished; idempotent.
  result<void> stop();

  /// Whether its role in the region has changed. It must then be stopped, which skips the delay, and started again.
  [[nodiscard]] bool wants_restart() const;

  /// With the live settings that reloads have changed. Only after stop().
  [[nodiscard]] const node_config& config() const;

  /// Reads its config again, as `bv admin reload` lets it do; the log tells how it went.
  void reload();

  /// Nothing, or why it can't serve yet: what /readyz says.
  result<void> ready();
  /// Reports a `[cluster] replicas` that is not the cluster's. Call it periodically while the node is ready.
  void check_replicas();
  /// Blocks until it is ready. Errors: why recovery failed, or `timeout`.
  result<void> wait_until_ready(std::chrono::milliseconds at_most);
  /// Until reactions have dealt with all that was committed, and read models show it. Error `timeout`.
  result<void> wait_until_level(std::chrono::milliseconds at_most);

  /// Since the start. Not after stop().
  [[nodiscard]] std::uint64_t journal_commits() const;
  [[nodiscard]] std::uint64_t read_model_writes() const;

  /// Of a protocol, by its name; 0 if it is off, or not on TCP.
  [[nodiscard]] std::uint16_t port(std::string_view protocol) const;
  [[nodiscard]] std::uint16_t http_port() const { return port("http"); }
  [[nodiscard]] std::uint16_t rpc_port() const { return port("rpc"); }
  /// The way in without a protocol, for programs that run a node inside.
  runtime::node& actors();
  /// What a client in this process asks (protocols/rpc/local/local_client.hpp). It must go before the node stops.
  edge::door& for_clients();

 private:
  struct parts;
  explicit running_node(std::unique_ptr<parts> made);
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::tools
