// Connectors to RabbitMQ over AMQP 0-9-1 (docs/api/amqp.md).
#include "protocols/edge/protocol.hpp"

#include <list>

#include "protocols/amqp/sink.hpp"
#include "protocols/amqp/source.hpp"
#include "protocols/connector/node/declared_tables.hpp"
#include "protocols/edge/door/door.hpp"

namespace bv::amqp {
namespace {

class amqp_service final : public edge::service {
 public:
  explicit amqp_service(const edge::environment& environment)
      : broker_(std::make_shared<broker>(environment)), is_passive_(environment.is_passive) {}

  result<void> equip(edge::node_behind& node, edge::door_options&) override {
    for (const auto& entry : broker_->config.sinks)
      BV_TRY(node.connectors->add_outgoing(outgoing_connector(broker_, entry.first)));
    for (const auto& entry : broker_->config.sources)
      BV_TRY(sources_.emplace_back(broker_, entry.first).declare(*node.connectors));
    return {};
  }

  result<void> serve(edge::door& gateway) override {
    if (is_passive_) return {};
    for (auto& incoming : sources_) BV_TRY(incoming.start(gateway.entities()));
    return {};
  }

  void drain() override {
    for (auto& incoming : sources_) incoming.request_stop();
    for (auto& incoming : sources_) incoming.join();
  }

  void stop() override { drain(); }

 private:
  const std::shared_ptr<broker> broker_;
  const bool is_passive_;
  std::list<source> sources_;
};

void add_connector_tables(const config::values& config, connector::declared_tables& tables) {
  const auto& own = config.of<settings>();
  for (const auto& [name, declared] : own.sinks) tables.outgoing["amqp.out." + name] = declared.common;
  for (const auto& [name, declared] : own.sources) tables.incoming["amqp.in." + name] = declared.common;
}

}  // namespace

edge::protocol protocol() {
  return {.name = "amqp",
          .settings = table(),
          .connectors = add_connector_tables,
          .make = [](const edge::environment& environment) -> std::unique_ptr<edge::service> {
            const auto& own = environment.config.of<settings>();
            if (own.sinks.empty() && own.sources.empty()) return nullptr;
            return std::make_unique<amqp_service>(environment);
          }};
}

}  // namespace bv::amqp
