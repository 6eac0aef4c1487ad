#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/result.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::rpc {

/// What a client hears of its connection.
struct connection_news {
  bool connected = false;
  std::string node;                           ///< its name, if connected
  error why = {};                             ///< if not
  std::chrono::milliseconds next_attempt{0};  ///< from now, if not
};

struct tls_options {
  std::string authority;  ///< PEM file; empty: the system's authorities
  std::string name;       ///< that the node's certificate is for; empty: the host of the address
};

struct remote_options {
  std::string principal = {};  ///< empty: anonymous
  std::string token = {};      ///< says who he is and what he may; empty: none
  std::string program = "bv";
  std::optional<tls_options> tls = {};  ///< nothing: in the clear
  std::chrono::milliseconds connect_timeout{5'000};
  /// Of a call that names no deadline. The node's own default is shorter, so that it has the first word.
  std::chrono::milliseconds patience{15'000};
  std::size_t calls_in_flight_max = 1024;  ///< as many as a node takes; beyond: `too_many_calls`
  /// The pause before the first attempt to connect again, and what it doubles up to. Jitter takes off up to half.
  std::chrono::milliseconds backoff_min{50}, backoff_max{2'000};
  /// On a thread of the client's; must not block.
  std::function<void(const connection_news&)> on_news = {};
  /// Reads the contracts again after each reconnection, because the node may have restarted with other code. Earlier
  /// contracts stay valid as long as the client.
  bool refreshes_contracts = false;
  /// Gets the leader hint of each response to a command or read, before its handler. As `on_news`, it must not block.
  std::function<void(const entity_key&, const std::string& node)> on_leader = {};
};

/// A node behind a socket. When the connection is lost it connects again by itself, and
/// followers go on where they were. Calls that were under way end with `connection_lost`,
/// calls meanwhile with `node_unreachable`; every call is answered within its deadline.
class remote_client final : public node_client {
 public:
  /// `address`: HOST:PORT, [ADDRESS]:PORT, or unix:/path/of/rpc.sock. Waits until the node has
  /// answered. Errors: `node_unreachable`, `rpc_version_unsupported`, `bad_user_id`, `bad_token`, `bad_certificate`.
  static result<std::unique_ptr<remote_client>> connect(const std::string& address, remote_options how = {});
  /// Calls that are under way end with `connection_lost`. Not from a handler.
  ~remote_client() override;

  /// On a connection of its own; null if the node can't be reached or takes nobody of that name.
  [[nodiscard]] std::unique_ptr<node_client> for_principal(std::string principal) const override;
  [[nodiscard]] std::string own_tenant() const override;

  /// The node's name, as it said at the first connect.
  [[nodiscard]] const std::string& node_name() const;
  /// Those that the node had at the first connect, or with `refreshes_contracts` at the latest one.
  [[nodiscard]] const std::vector<const schema::aggregate_contract*>& aggregates() const override;
  [[nodiscard]] const std::vector<const schema::query_contract*>& queries() const override;
  runtime::gateway& entities() override;
  void ask_query(std::string_view tenant, std::string_view name, bytes parameters,
                 answer_handler<bytes> answer) override;
  void history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
               answer_handler<std::vector<runtime::logged_event>> answer) override;
  std::shared_ptr<void> follow(follow_request what, std::function<void(result<followed_events>)> seen) override;
  void cluster(answer_handler<std::string> answer) override;
  void try_out(runtime::command_request request, answer_handler<std::string> answer) override;

 private:
  struct parts;
  explicit remote_client(std::unique_ptr<parts> made);
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::rpc
