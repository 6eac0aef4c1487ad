#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/config/table.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/gateway.hpp"
#include "runtime/log/projection.hpp"
#include "runtime/log/retention_rule.hpp"
#include "runtime/query.hpp"
#include "runtime/settings.hpp"
#include "sagas/engine/definition.hpp"
#include "sagas/engine/delivery.hpp"
#include "sagas/engine/domain_list.hpp"
#include "sagas/engine/reaction.hpp"
#include "sagas/engine/resilience/downstream.hpp"
#include "sagas/engine/retained_data.hpp"
#include "sagas/engine/schedules/declaration.hpp"

namespace bv::sim {
struct playbook;
}

namespace bv::sagas {
class service_gate;
struct gate_host;
}  // namespace bv::sagas

namespace bv::sagas::schedule {
struct run_input;
}

namespace bv {

struct app_choice;  // sagas/engine/apps/app_choice.hpp

/// Makes a query over the served table of a read model.
using make_query =
    std::function<std::unique_ptr<runtime::query_handler>(std::shared_ptr<const runtime::projection_view>)>;

/// Creates one node's instance of a log consumer.
using make_subscriber = std::function<std::shared_ptr<runtime::event_handler>(runtime::note_handler)>;

/// Creates one node's gate for an external service (resilience/service_gate.hpp). `make` returns null if it needs none.
struct gate_declaration {
  std::string service;
  std::function<std::shared_ptr<sagas::service_gate>(const sagas::gate_host&)> make;
};

struct domain_view {
  std::shared_ptr<const runtime::projection> rules;
  std::vector<make_query> queries;
};

/// A table of the config file, and what the rules find of it among the node's settings (runtime::settings).
struct configuration {
  config::table table;
  result<runtime::settings> (*rows)(const config::values&);
};

/// Makes a domain's retention rules from the node's settings, which hold the rows of the domain's configuration.
using make_retention = std::function<std::vector<runtime::retention_rule>(const runtime::settings&)>;

/// One business domain: all that a node, the simulator and the tools know of it, said in one place. It is made of pure
/// functions, so that many hosts can share it. Its functions add to it, and are called in a row (docs/internals/adding-a-domain.md).
struct domain {
  /// `called` names the stored cursor of the domain's reactions and must not change.
  explicit domain(std::string called) : name(std::move(called)) {}

  domain aggregate(std::unique_ptr<runtime::aggregate_type> rules) &&;
  domain aggregate(std::vector<std::unique_ptr<runtime::aggregate_type>> several) &&;
  /// Adds a read model and its queries.
  domain view(std::unique_ptr<runtime::projection> rules, std::vector<make_query> queries = {}) &&;
  domain view(domain_view whole) &&;
  domain saga(sagas::definition steps) &&;
  domain saga(std::vector<sagas::definition> several) &&;
  /// Adds a reaction, which starts a saga or sends a command in response to an event (sagas::when).
  domain reaction(sagas::reaction one) &&;
  domain reaction(std::vector<sagas::reaction> several) &&;
  /// Declares a schedule, which starts a saga of any domain at the times of a rule (<bitvelocity/schedule.hpp>).
  domain schedule(sagas::schedule::declaration declared) &&;
  /// When the domain is first deployed, its reactions also handle all events stored before. By default they do not.
  domain replay_history() &&;
  domain delivery(sagas::delivery one) &&;
  /// Adds a log consumer for what reactions and deliveries cannot express, such as one event with many receivers.
  domain subscriber(make_subscriber make) &&;
  /// Adds an external service that the sagas call. The host supplies the payment processor.
  domain service(std::shared_ptr<sagas::downstream> one) &&;
  /// Adds a gate that can hold back the calls of all domains' sagas to a service. A service has at most one.
  domain gate(gate_declaration declared) &&;
  /// Adds idempotent commands that create sample data.
  domain sample(std::vector<runtime::command_request> commands) &&;
  /// Adds a table to the configuration file.
  domain configured(configuration by) &&;
  /// Adds retention rules for the domain's own types. They apply without `[retention] keep`.
  domain retention(make_retention rules) &&;
  /// Adds workloads and invariants for the simulator (sim/plan/playbook.hpp).
  domain simulated(std::shared_ptr<const sim::playbook> by) &&;

  std::string name;
  std::vector<std::shared_ptr<const runtime::aggregate_type>> aggregates;
  std::vector<domain_view> views;
  std::vector<sagas::definition> definitions;
  std::vector<sagas::reaction> reactions;
  std::vector<sagas::schedule::declaration> schedules;
  std::vector<sagas::delivery> deliveries;
  std::vector<make_subscriber> subscribers;
  std::vector<std::shared_ptr<sagas::downstream>> services;
  std::vector<gate_declaration> gates;
  std::vector<runtime::command_request> sample_data;
  std::vector<configuration> configurations;
  std::vector<make_retention> retention_rules;
  std::shared_ptr<const sim::playbook> playbook;  ///< null: the simulator uses only the contracts
  bool replays_history = false;
  /// Set if one application may add reactions to this domain. It lists the types that only those reactions follow, so
  /// that their events wait while the application is off.
  std::optional<std::vector<std::string>> optional_types;

  /// What is still owed to the owner of an entity of this domain, such as "has an open return"; empty if nothing is. It
  /// prevents the erasure of the owner's data. May be null.
  result<std::string> (*open_item)(std::string_view type, bytes_view state) = nullptr;
  /// What an entity of this domain keeps when its owner is erased. May be null.
  result<std::optional<retained_data>> (*retained)(std::string_view type, bytes_view state) = nullptr;

  std::vector<std::string> apps;             ///< the applications that host it; empty: it is always hosted
  std::shared_ptr<const app_choice> choice;  ///< that it is hosted under; null for a user's domain
};

/// Encodes a schedule's JSON input for the latest version of a saga. Errors: `saga_definition_unknown`, the input's.
result<sagas::schedule::run_input> encode_run_input(const sagas::definitions& known, std::string_view saga,
                                                    std::string_view json);

/// Checks the declared schedules against the sagas of all domains. The error names the schedule and its field.
result<void> check_schedules(const std::vector<domain>& all);

/// The read models that every node has: the lists of sagas and of schedules.
std::vector<domain_view> built_in_views();

/// Contracts of all aggregates of the domains, of sagas and of schedules. They live as long as the list.
std::vector<const schema::aggregate_contract*> contracts_of(const std::vector<domain>& all);

}  // namespace bv
