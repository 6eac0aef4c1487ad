// Declares the connectors of `[kafka]`. protocols/connector runs the outgoing ones, and each incoming one has a thread.
#include "protocols/edge/protocol.hpp"

#include <list>

#include "protocols/access/config/secrets.hpp"
#include "protocols/connector/node/declared_tables.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/http_client/guard.hpp"
#include "protocols/kafka/event_sink.hpp"
#include "protocols/kafka/incoming_connector.hpp"

namespace bv::kafka {
namespace {

class kafka_service final : public edge::service {
 public:
  explicit kafka_service(edge::environment environment)
      : environment_(std::move(environment)),
        secrets_(std::make_shared<access::secrets>(
            environment_.config.of<access::vault_settings>(), environment_.config.of<access::settings>().authority,
            [warn = environment_.warn](const error& why) { warn(why.message, {}); })) {}

  result<void> equip(edge::node_behind& node, edge::door_options&) override {
    if (!node.connectors)
      return failure(error_kind::invalid, "config_value", "[kafka]: this program has no connectors");
    const auto& kafka = environment_.config.of<settings>();
    for (const auto& [name, outgoing] : kafka.outgoing)
      BV_TRY(node.connectors->add_outgoing({.id = "kafka." + name,
                                            .target = "topic " + outgoing.topic,
                                            .settings = outgoing.common,
                                            .limits = {},
                                            .make_sink = event_sinks(kafka, outgoing, options_for(name)),
                                            .messaging_system = "kafka",
                                            .destination = outgoing.topic}));
    for (const auto& entry : kafka.incoming)
      BV_TRY(incoming_.emplace_back(kafka, entry.first, options_for(entry.first)).declare(*node.connectors));
    return {};
  }

  result<void> serve(edge::door& gateway) override {
    if (environment_.is_passive) return {};
    for (auto& incoming : incoming_) BV_TRY(incoming.start(gateway.entities()));
    return {};
  }

  void drain() override {
    for (auto& incoming : incoming_) incoming.request_stop();
    incoming_.clear();
  }

 private:
  /// They refer to nothing of the service, because sinks can outlive it if the node fails to start.
  [[nodiscard]] client_options options_for(const std::string& name) const {
    return {.log =
                [id = "kafka." + name, info = environment_.log, warn = environment_.warn](
                    bool is_warning, std::string_view facility, std::string_view text) {
                  (is_warning ? warn : info)(text, {{"connector", id}, {"librdkafka", std::string(facility)}});
                },
            .read_secret = [secrets = secrets_](const std::string& location) { return secrets->read(location); },
            .token_requests = {.authority = environment_.config.of<access::settings>().authority,
                               .proxy = environment_.config.of<http_client::outbound_settings>().proxy}};
  }

  const edge::environment environment_;
  const std::shared_ptr<access::secrets> secrets_;
  std::list<incoming_connector> incoming_;
};

void add_connector_tables(const config::values& config, connector::declared_tables& tables) {
  const auto& own = config.of<settings>();
  for (const auto& [name, declared] : own.outgoing) tables.outgoing["kafka.out." + name] = declared.common;
  for (const auto& [name, declared] : own.incoming) tables.incoming["kafka.in." + name] = declared.common;
}

}  // namespace

edge::protocol protocol() {
  return {.name = "kafka",
          .settings = table(),
          .connectors = add_connector_tables,
          .make = [](const edge::environment& environment) -> std::unique_ptr<edge::service> {
            const auto& kafka = environment.config.of<settings>();
            if (kafka.outgoing.empty() && kafka.incoming.empty()) return nullptr;
            return std::make_unique<kafka_service>(environment);
          }};
}

}  // namespace bv::kafka
