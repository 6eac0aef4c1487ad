#include "tools/server/node/config/connector_checks.hpp"

#include "protocols/access/config/settings.hpp"
#include "protocols/amqp/settings.hpp"
#include "protocols/connector/inbound/consumer.hpp"
#include "protocols/connector/outbound/outgoing_connector.hpp"
#include "protocols/edge/door/guard.hpp"
#include "protocols/kafka/settings.hpp"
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

}  // namespace

config_problems check_connectors(const node_config& config, const program& loaded, const runtime::note_handler& warn) {
  stopped_gateway no_node;
  const edge::guard entities(no_node, contracts_of(*loaded.domains));
  // A policy can permit what no scope does, and only a running node loads policies.
  const bool has_policies = !config.of<access::settings>().policies.empty();
  config_problems problems;
  const auto add_problem = [&](const std::string& table, const error& why) {
    problems.push_back({why.kind, why.code, "[" + table + "]: " + why.message, config.file});
  };
  const auto check_outgoing = [&](const std::string& prefix, const auto& tables) {
    for (const auto& [name, table] : tables)
      if (const auto resolved = connector::declaration_of({.settings = table.common}, entities.contracts()); !resolved)
        add_problem(prefix + name, resolved.error());
  };
  const auto check_incoming = [&](const std::string& prefix, const auto& tables) {
    for (const auto& [name, table] : tables) {
      const auto made = connector::inbound::consumer::make(entities, table.common, {});
      if (!made && !(has_policies && made.error().kind == error_kind::forbidden))
        add_problem(prefix + name, made.error());
      for (const auto& scope : table.common.scopes)
        if (!is_scope_of_a_command(scope, entities.contracts()))
          warn({runtime::note_level::warning,
                std::string("[").append(prefix).append(name).append("]: no command has the scope ").append(scope)});
    }
  };
  check_outgoing("kafka.out.", config.of<kafka::settings>().outgoing);
  check_incoming("kafka.in.", config.of<kafka::settings>().incoming);
  check_outgoing("amqp.out.", config.of<amqp::settings>().sinks);
  check_incoming("amqp.in.", config.of<amqp::settings>().sources);
  return problems;
}

}  // namespace bv::tools
