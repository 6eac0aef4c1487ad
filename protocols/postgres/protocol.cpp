// Events as tables of PostgreSQL (docs/api/postgres.md).
#include "protocols/edge/protocol.hpp"

#include "protocols/connector/node/declared_tables.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/edge/personal/stored_data.hpp"
#include "protocols/postgres/sink.hpp"

namespace bv::postgres {
namespace {

class postgres_service final : public edge::service {
 public:
  explicit postgres_service(const edge::environment& environment)
      : database_(std::make_shared<database>(environment.config,
                                             [warn = environment.warn](const error& problem) {
                                               warn("cannot read the database's password", {{"why", problem.message}});
                                             })),
        log_(environment.log) {}

  result<void> equip(edge::node_behind& node, edge::door_options& options) override {
    for (const auto& [name, sink] : database_->config.sinks) {
      std::shared_ptr<const erasure_source> erasures;
      const auto log_applied = [log = log_, id = "postgres." + name](std::size_t key_count) {
        log("a connector has applied erasures", {{"connector", id}, {"keys", std::to_string(key_count)}});
      };
      if (const auto& keys = options.guarded.with.keys; keys && sink.common.personal_fields)
        erasures = std::make_shared<erasure_source>(erasure_source{node.events, keys, sink.common.tenant, log_applied});
      BV_TRY(node.connectors->add_outgoing(
          outgoing_connector(database_, name, node.stored->with_events().all(), std::move(erasures))));
    }
    return {};
  }

  result<void> serve(edge::door&) override { return {}; }

 private:
  const std::shared_ptr<database> database_;
  const decltype(edge::environment::log) log_;
};

void add_connector_tables(const config::values& config, connector::declared_tables& tables) {
  for (const auto& [name, declared] : config.of<settings>().sinks)
    tables.outgoing["postgres.out." + name] = declared.common;
}

}  // namespace

edge::protocol protocol() {
  return {.name = "postgres",
          .settings = table(),
          .connectors = add_connector_tables,
          .make = [](const edge::environment& environment) -> std::unique_ptr<edge::service> {
            if (environment.config.of<settings>().sinks.empty()) return nullptr;
            return std::make_unique<postgres_service>(environment);
          }};
}

}  // namespace bv::postgres
