#pragma once

#include <map>
#include <memory>
#include <vector>

#include "protocols/mqtt/domain/server/buffer_budget.hpp"
#include "protocols/mqtt/domain/server/connection.hpp"

namespace bv::mqtt {

/// A node's MQTT server: its connections, and a broker for the default tenant and each other that has had a client or a
/// broadcast. It has no thread, socket or timer, so the simulator runs it too. All calls come from one thread.
class server {
 public:
  static constexpr duration tick_interval = std::chrono::milliseconds{100};

  /// `counts` must outlive it.
  server(server_environment env, server_counters& counts);

  /// Call it every `tick_interval`.
  void tick();
  /// Takes what another node passed to server_environment::forward.
  void on_forwarded(bytes_view data);
  /// Closes all connections. Their sessions are disconnected once idle() is true.
  void shut_down();
  [[nodiscard]] bool idle() const;
  /// Records that a transport had no room for a client.
  void reject_connection(std::string_view address, std::string_view why);
  /// Calls `then` when the tenant's broker is loaded, or with null if that fails.
  void with_broker(const std::string& tenant, std::function<void(tenant_broker*)> then);

  // For connections.

  [[nodiscard]] const server_environment& env() const { return env_; }
  [[nodiscard]] server_counters& counts() { return counts_; }
  [[nodiscard]] bool stopping() const { return stopping_; }
  std::uint64_t add(connection& client);
  void remove(std::uint64_t id);
  /// Asks for a call of connection::flush().
  void wake(std::uint64_t id);
  [[nodiscard]] connection_handle handle_of(std::uint64_t id) const { return {runner_, id}; }
  tenant_broker& broker_of(const std::string& tenant);
  std::string make_client_id();
  /// For decoding the current packet.
  [[nodiscard]] bytes& scratch() { return scratch_; }
  [[nodiscard]] buffer_budget& buffers() { return buffers_; }

 private:
  void run(std::uint64_t id, const connection_handle::job& job);
  void schedule_flush();
  void flush();
  void measure();

  const server_environment env_;
  server_counters& counts_;
  runtime::random_source random_;
  std::shared_ptr<const connection_handle::runner> runner_;
  std::map<std::string, std::unique_ptr<tenant_broker>> tenants_;
  std::map<std::uint64_t, connection*> connections_;
  std::unordered_map<std::uint64_t, connection*> by_id_;  ///< the same; a search of the tree misses the cache
  std::vector<std::pair<std::string, std::function<void(tenant_broker*)>>> waiting_for_brokers_;
  std::vector<std::uint64_t> awake_;
  std::uint64_t last_id_ = 0;
  buffer_budget buffers_;
  duration connections_checked_at_{};
  bytes scratch_;
  bool flush_scheduled_ = false, stopping_ = false;
};

}  // namespace bv::mqtt
