#include "tools/connector_sim/playbook.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "sagas/engine/domain.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/hunt/mutants.hpp"
#include "tools/connector_sim/connector_workload.hpp"
#include "tools/connector_sim/invariants.hpp"
#include "tools/connector_sim/tables.hpp"

namespace bv::connector_sim {
namespace {

std::vector<sim::mutant> connector_mutants() {
  constexpr std::string_view node_loss = "connector_node_loss", rejections = "connector_rejections",
                             retention = "connector_retention";
  return {
      {"connector-cursor-moves-on-send",
       "The cursor passes an event when it is sent, not when the broker confirms it.",
       events_delivered.name,
       {node_loss, retention}},
      {"connector-sends-past-failure",
       "An entity's later events are sent while an earlier one waits for a retry.",
       events_in_order.name,
       {rejections}},
      {"connector-window-ignored", "A sink is given more messages than its window.", window_bounded.name, {node_loss}},
      {"connector-unstable-event-id",
       "An event's ID depends on the page of the log in which it was read.",
       ids_stable.name,
       {node_loss, rejections}},
      {"connector-retention-does-not-wait",
       "Retention drops events that a connector has not delivered.",
       events_delivered.name,
       {retention}},
      {"connector-stored-position-ignored",
       "Delivery to a database resumes at the connector's cursor, not at the database's position.",
       stored_once.name,
       {"connector_database"}},
      {"connector-position-passes-unsent",
       "A database's position passes events that have been read, but not yet sent.",
       stored_once.name,
       {"connector_database"}},
      {"connector-replay-ends-at-cursor",
       "A replay omits the rows that a database has received since the connector last stored its cursor.",
       events_delivered.name,
       {"connector_replay"}},
      {"connector-acknowledged-before-commit",
       "An incoming record is acknowledged before its command is committed.",
       records_applied_once.name,
       {node_loss, rejections}},
      {"connector-command-id-per-delivery",
       "Each delivery of an incoming record gets a new command ID.",
       records_applied_once.name,
       {node_loss}},
      {"connector-inbound-out-of-order",
       "An entity's incoming command is applied although an earlier one has failed.",
       records_applied_once.name,
       {node_loss}},
      {"connector-temporary-error-is-dead-letter",
       "An incoming record becomes a dead letter after a temporary error.",
       records_applied_once.name,
       {node_loss}},
  };
}

class reported_by_broker final : public sim::judge {
 public:
  explicit reported_by_broker(std::string_view name) : judge(name) {}
};

std::shared_ptr<const sim::playbook> connector_playbook() {
  sim::playbook book;
  book.props = table_kinds();
  book.check = check_tables;
  book.make_workload = make_connector_workload;
  book.invariants = {{records_applied_once, make_applied_once_checker}};
  for (const auto& about : {events_delivered, events_in_order, ids_stable, stored_once, window_bounded})
    book.invariants.push_back(
        {about, [name = about.name](const sim::plan&) { return std::make_unique<reported_by_broker>(name); }});
  book.mutants = connector_mutants;
  book.scenarios = scenarios();
  book.workloads.push_back({1, R"(
[[broker_source]]
connector = "orders"
records_per_cart = 8
window = [8, 64]
lost_ack_percent = [0, 5]
invalid_percent = [0, 3]
rebalance_percent = [0, 20]

[[broker_sink]]
connector = "archive"
window = [4, 64]
outage_percent = [0, 20]
lost_ack_percent = [0, 3]
)"});
  return std::make_shared<const sim::playbook>(std::move(book));
}

}  // namespace

void add_simulated_brokers(domain& hosted) {
  if (hosted.name == "bv_connectors") hosted.playbook = connector_playbook();
}

}  // namespace bv::connector_sim
