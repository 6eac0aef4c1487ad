// The exchanges and queues of a connector. A partner's queue Q retries without any process of ours: the routing key
// counts the attempts, because each retry queue replaces it with its own name.
//
//   EXCHANGE ─► Q ─ rejected ─► Q.rejected ─ another key ─► Q.rejected.first ─► Q.retry.1 ─┐
//               ▲                   ├─ key Q.retry.1 ─────────────────────────► Q.retry.2 ─┤ expired
//               │                   └─ key Q.retry.2 ─► Q.dead                             │
//               └───────────────────────────── Q.redeliver ◄───────────────────────────────┘
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/amqp/settings.hpp"
#include "protocols/connector/sink.hpp"

namespace bv::amqp {

struct exchange_declaration {
  std::string name;
  std::string type = {};       ///< empty: only check that it exists
  std::string alternate = {};  ///< receives the messages that match no binding
};

/// A durable quorum queue. If it has a dead-letter exchange, it keeps a message until the next queue has confirmed it.
struct queue_declaration {
  std::string name;
  std::string dead_letter_exchange = {}, dead_letter_key = {};
  std::int64_t message_ttl_ms = 0;  ///< 0: none
  bool single_active_consumer = false;
  bool unlimited_deliveries = false;  ///< otherwise RabbitMQ 4 removes a message that is requeued more than 20 times
};

struct binding {
  std::string exchange, key, queue;
  friend bool operator==(const binding&, const binding&) = default;
};

/// Applied in the order of its members.
struct topology {
  std::vector<exchange_declaration> exchanges;
  std::vector<queue_declaration> queues;
  std::vector<binding> bindings;
  std::vector<binding> stale_bindings;  ///< removed: a config with more or fewer delays may have made them
};

topology topology_of(const sink_settings& sink);
topology topology_of(const source_settings& source);

std::string dead_letter_exchange(const source_settings& source);

/// A text with the placeholders {type}, {entity_type}, {entity_id} and {tenant}.
class routing_key_template {
 public:
  /// Error `config_value`.
  static result<routing_key_template> parse(std::string_view pattern);
  /// Replaces the contents of `key`.
  void render(const connector::message& event, std::string& key) const;

 private:
  enum class field : std::uint8_t { type, entity_type, entity_id, tenant };
  struct part {
    std::string prefix;
    field placeholder;
  };
  std::vector<part> parts_;
  std::string suffix_;
};

}  // namespace bv::amqp
