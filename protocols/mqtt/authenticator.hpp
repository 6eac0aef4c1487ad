#pragma once

#include <optional>
#include <vector>

#include "protocols/edge/door/door.hpp"
#include "protocols/mqtt/extensions.hpp"

namespace bv::mqtt {

inline constexpr std::string_view wire_name = "mqtt";

/// What a transport puts in peer::proof.
struct transport_proof {
  std::function<std::string_view()> certified = {};  ///< of TLS, after the handshake
  std::optional<edge::caller> who = {};              ///< of the HTTP request that opened a WebSocket
};

/// Identifies clients and checks their topics through the API gateway.
class authenticator {
 public:
  /// `door` must outlive it, and it must outlive its clients.
  authenticator(edge::door& door, std::vector<std::unique_ptr<topic_service>> services, std::vector<client_kind> kinds);

  /// As server_environment::authenticate.
  void authenticate(const connect_packet& packet, const peer& from, login_handler done) const;
  /// As server_environment::serve_will.
  void serve_will(std::string_view tenant, const broker::sequenced& will, bool in_order, completion done) const;
  /// Adds the metrics of the topic services.
  void measure(edge::metrics& page) const;
  void stop_services();

 private:
  class access;

  [[nodiscard]] login admit(const result<edge::caller>& who, const std::string& client_id) const;
  /// Null for an ordinary user.
  [[nodiscard]] const client_kind* kind_of(std::string_view principal) const;
  /// Passes a login to `done`, through client_kind::admit if the client has a kind.
  void complete(login admitted, login_handler done) const;
  /// How the contract and the policies rule on one of the broker's commands. A rejection is audited.
  [[nodiscard]] result<void> weigh(const edge::caller& who, const edge::element& action,
                                   const broker::command& input) const;

  edge::door& door_;
  const std::vector<std::unique_ptr<topic_service>> services_;
  const std::vector<client_kind> kinds_;
};

}  // namespace bv::mqtt
