#pragma once

#include <memory>

#include "protocols/mqtt/domain/server/server.hpp"
#include "sim/run/workload.hpp"

namespace bv::mqtt {

/// The MQTT server of one process of a simulated node. It does nothing more once that process has ended.
class hosted_server final : private runtime::gateway {
 public:
  using forwarding = decltype(server_environment::forward);

  hosted_server(const sim::workload_environment& env, sim::sim_node& node, const server_options& options,
                forwarding forward);
  ~hosted_server() override;

  [[nodiscard]] bool running() const { return node_.up() && node_.life() == life_; }
  [[nodiscard]] const std::string& name() const { return node_.name(); }
  /// `send` gets the server's bytes, and empty data when it has closed. Returns the socket's number.
  std::uint64_t accept(std::function<void(bytes)> send);
  /// Empty data: the client has closed.
  void receive(std::uint64_t socket, bytes_view data);
  void on_forwarded(bytes_view data) { running() ? server_.on_forwarded(data) : void(); }
  /// As an operator. Calls `done` with whether the command was accepted.
  void set_partitions(std::uint16_t count, std::function<void(bool)> done);

 private:
  void ask(runtime::command_request request, runtime::receipt_handler answer) override;
  void view(runtime::view_request request, runtime::view_handler answer) override;
  void when_current(timestamp deadline, std::function<void(result<void>)> done) override;
  server_environment environment(const sim::workload_environment& env, const server_options& options,
                                 forwarding forward);
  void post(duration delay, std::function<void()> job);
  void tick();

  sim::world& world_;
  sim::sim_node& node_;
  const std::uint64_t life_;
  const std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);
  server_counters counts_;
  server server_;
  std::map<std::uint64_t, std::unique_ptr<connection>> sockets_;
  std::uint64_t last_socket_ = 0;
};

}  // namespace bv::mqtt
