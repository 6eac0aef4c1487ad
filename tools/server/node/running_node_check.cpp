// `bv node --check`. Routes, roles and policies are validated by the protocols that serve them. So the check assembles a
// node on an empty temporary directory with those protocols, and never starts its shards.
#include <algorithm>

#include "protocols/access/config/settings.hpp"
#include "protocols/http/settings.hpp"
#include "tools/server/node/apps/app_switch.hpp"
#include "tools/server/node/config/connector_checks.hpp"
#include "tools/server/node/config/region_settings.hpp"
#include "tools/server/node/data_folder/contract_rollback.hpp"
#include "tools/server/node/data_folder/opening.hpp"
#include "tools/server/node/data_folder/temporary_folder.hpp"
#include "tools/server/node/encryption/key_usage.hpp"
#include "tools/server/node/folder_check.hpp"
#include "tools/server/node/running_node_parts.hpp"

namespace bv::tools {
namespace {

/// Those that use only HTTP's port and open no connection.
program with_local_protocols(program loaded) {
  static constexpr std::string_view local[] = {"tls", "http", "web", "rest", "websocket", "graphql", "grpc", "access"};
  auto protocols = *loaded.protocols;
  std::erase_if(protocols, [](const edge::protocol& candidate) {
    return candidate.apps.empty() && !candidate.outbound && std::ranges::count(local, candidate.name) == 0;
  });
  loaded.protocols = std::make_shared<const std::vector<edge::protocol>>(std::move(protocols));
  loaded.health_checks.clear();
  return loaded;
}

node_config isolated_config(node_config config, const std::string& folder) {
  config.node.data_dir = folder;
  config.cluster = {.shards = 1};
  config.of<region_settings>() = {};
  config.of<http::settings>().listen = {"127.0.0.1", 0};
  auto& logins = config.of<access::settings>();
  logins.key_file = folder + "/keys";
  // An issuer's keys would be fetched. Its roles are validated like those of a certificate.
  for (const auto& issuer : std::exchange(logins.issuers, {}))
    logins.certificates.push_back({.name = issuer.name, .roles = issuer.roles});
  return config;
}

result<void> check_stored_data(const node_config& config, const program& loaded, reserved_names& reserved,
                               const runtime::note_handler& warn) {
  BV_ASSIGN(const auto options, checked_store_options(config));
  BV_TRY(check_encryption_keys(options));
  warn_of_unknown_addresses(options, warn);
  BV_TRY(check_data_folder(config, options, warn));
  if (is_new_data_dir(config)) return {};
  result<void> scanned;
  const auto scan = [&](const storage::record_visitor& visit) { return scanned = storage::scan_log(options, visit); };
  const auto planned = plan_app_switch(options.folder, *loaded.domains, scan, lacks_shards(options));
  if (!scanned) {  // a running node may have replaced a file meanwhile
    auto problem = scanned.error();
    problem.message =
        "cannot read the log to check [node] apps; if a node is running on it, try again: " + problem.message;
    return failure(std::move(problem));
  }
  if (!planned) return failure(planned.error());
  reserved.reset(planned->record);
  auto contracts = own_contracts(*loaded.domains);
  std::erase_if(contracts, [&](const auto* contract) { return planned->unused_contracts.contains(contract->name()); });
  auto fits = check_contracts(options.folder, contracts);
  if (fits || !has_unsettled_contracts(options.folder)) return fits;
  warn({runtime::note_level::warning,
        "the node starts only if no data was stored under its newest contracts: " + fits.error().message});
  return {};
}

}  // namespace

config_problems running_node::check(const node_config& config, const program& loaded,
                                    const runtime::note_handler& warn) {
  const auto assemble = [&]() -> result<void> {
    const auto folder = temporary_folder::make("bv-check");
    if (!folder) {
      warn({runtime::note_level::warning, "routes, roles and policies were not checked: " + describe(folder.error())});
      return {};
    }
    logger log(log_level::error, log_format::text, stderr);
    const storage::store_options on_disk{.folder = folder->path(), .shards = 1, .durable = storage::durability::os};
    const auto made =
        std::make_unique<parts>(isolated_config(config, folder->path()), with_local_protocols(loaded), log);
    BV_ASSIGN(made->store, storage::open_rocks_store(on_disk));
    BV_TRY(made->adopt_folder(on_disk));
    made->protocols.emplace(made->whole.protocols, made->surroundings(), log);
    return made->serve();
  };
  reserved_names reserved(*loaded.domains, config.node.data_dir);
  const auto stored = check_stored_data(config, loaded, reserved, warn);
  for (const auto& warning : stored_replica_warnings(config)) warn({runtime::note_level::warning, warning});
  auto problems = check_connectors(config, loaded, reserved.contracts(), warn);
  for (const auto& checked : {assemble(), stored})
    if (!checked) problems.push_back(checked.error());
  for (auto& problem : problems)
    if (problem.context.empty()) problem.context = config.file.empty() ? "embedded default" : config.file;
  return problems;
}

}  // namespace bv::tools
