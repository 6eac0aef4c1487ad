#include "tools/server/node/config/connector_checks.hpp"

#include "protocols/access/config/settings.hpp"
#include "protocols/connector/domain/contracts/positions.hpp"
#include "protocols/connector/inbound/consumer.hpp"
#include "protocols/connector/node/declared_tables.hpp"
#include "protocols/connector/outbound/outgoing_connector.hpp"
#include "protocols/edge/door/guard.hpp"
#include "sagas/engine/domain.hpp"

namespace bv::tools {
namespace {

/// A consumer needs a gateway to exist, but sends nothing before it gets a record.
class stopped_gateway final : public runtime::gateway {
 public:
  void ask(runtime::command_request, runtime::receipt_handler answer) override { answer(stopped()); }
  void view(runtime::view_request, runtime::view_handler answer) override { answer(stopped()); }

 private:
  static tl::unexpected<error> stopped() { return failure(error_kind::unavailable, "stopping", "no node is running"); }
};

bool is_scope_of_a_command(std::string_view scope, const edge::contract_book& contracts) {
  if (scope.ends_with(":any")) scope.remove_suffix(std::string_view(":any").size());
  if (scope == "*" || scope == edge::saga_signal_scope) return true;
  for (const auto* const contract : contracts.all())
    for (const auto& command : contract->commands())
      if (command.scope == scope) return true;
  return false;
}

connector::declared_tables connector_tables_of(const node_config& config, const program& hosted) {
  connector::declared_tables tables;
  for (const auto& protocol : *hosted.protocols)
    if (protocol.connectors) protocol.connectors(config.others, tables);
  return tables;
}

error connector_table_problem(const node_config& config, const std::string& table, const error& why) {
  return {why.kind, why.code, "[" + table + "]: " + why.message, config.file};
}

}  // namespace

config_problems check_connector_tenants(const node_config& config, const program& hosted) {
  config_problems problems;
  if (config.auth.believes()) return problems;
  const auto check_tenant = [&](const std::string& table, const std::string& tenant) {
    if (config.of<access::settings>().has_tenant(tenant)) return;
    problems.push_back(connector_table_problem(
        config, table, {error_kind::invalid, "config_value", "[access] tenants does not include " + tenant}));
  };
  const auto tables = connector_tables_of(config, hosted);
  for (const auto& [table, settings] : tables.outgoing)
    if (settings.tenant != connector::model::all_tenants) check_tenant(table, settings.tenant);
  for (const auto& [table, settings] : tables.incoming) check_tenant(table, settings.tenant);
  return problems;
}

config_problems check_connectors(const node_config& config, const program& loaded,
                                 std::vector<const schema::aggregate_contract*> stored,
                                 const runtime::note_handler& warn) {
  stopped_gateway no_node;
  const edge::guard entities(no_node, contracts_of(*loaded.domains));
  std::ranges::copy(entities.contracts().all(), std::back_inserter(stored));
  const edge::contract_book sent(std::move(stored));
  // A policy can permit what no scope does, and only a running node loads policies.
  const bool has_policies = !config.of<access::settings>().policies.empty();
  config_problems problems;
  const auto tables = connector_tables_of(config, loaded);
  for (const auto& [table, settings] : tables.outgoing)
    if (const auto resolved = connector::declaration_of({.settings = settings}, sent); !resolved)
      problems.push_back(connector_table_problem(config, table, resolved.error()));
  for (const auto& [table, settings] : tables.incoming) {
    const auto made = connector::inbound::consumer::make(entities, settings, {});
    if (!made && !(has_policies && made.error().kind == error_kind::forbidden))
      problems.push_back(connector_table_problem(config, table, made.error()));
    for (const auto& scope : settings.scopes)
      if (!is_scope_of_a_command(scope, entities.contracts()))
        warn({runtime::note_level::warning,
              std::string("[").append(table).append("]: no command has the scope ").append(scope)});
  }
  return problems;
}

}  // namespace bv::tools
