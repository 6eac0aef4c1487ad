#include "protocols/mqtt/domain/broker/environment.hpp"
#include "protocols/mqtt/domain/contracts/clients.hpp"
#include "protocols/mqtt/domain/mqtt.hpp"
#include "protocols/mqtt/domain/rules/session_store.hpp"
#include "protocols/mqtt/domain/views/relay.hpp"
#include "protocols/mqtt/domain/views/row_models.hpp"
#include "protocols/mqtt_aggregates.hpp"
#include "runtime/common/query_of.hpp"
#include "runtime/common/rejection.hpp"

namespace bv::mqtt {
namespace {

std::vector<runtime::retention_rule> retention_rules(const runtime::settings&) {
  // More than a queue in memory may reach back, so that it never finds a gap in the journal.
  const runtime::retention_rule operations{.type = std::string(broker_type),
                                           .keep = memory_queue_age_limit + std::chrono::hours{1},
                                           .way_back = std::chrono::minutes{10},
                                           .size_bytes_max = 2 * queue_journal_bytes_limit,
                                           .ordinals = applied_ordinals()};
  // It comes first, because only one of the two gets a new state in a round, and its states start the sweeps.
  auto rows = operations;
  rows.size_bytes_max *= 2;
  rows.ordinals = {};
  rows.name = "rows";
  rows.before_state = broker::encode(broker::command(broker::start_sweep{}));
  rows.awaits_release = true;
  return {rows, operations};
}

/// A node that serves MQTT replaces it (protocols/mqtt/client_query.hpp).
std::unique_ptr<runtime::query_handler> make_client_query(common::view_handle rows) {
  return std::make_unique<common::query_of<clients::list_mqtt_clients, clients::mqtt_clients_page>>(
      std::move(rows), [](const auto&...) -> result<clients::mqtt_clients_page> {
        return common::unknown("mqtt_not_served",
                               "this node does not serve MQTT; ask one that has [mqtt] enabled = true");
      });
}

}  // namespace

bv::domain domain() {
  return bv::domain("bv_mqtt")
      .aggregate(aggregates())
      .view(make_rows_model(), {make_client_query})
      .view(make_routes_model())
      .subscriber(make_relay)
      .retention(retention_rules);
}

}  // namespace bv::mqtt
