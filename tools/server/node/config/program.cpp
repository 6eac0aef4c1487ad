#include "tools/server/node/config/program.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <utility>

#include "protocols/edge/sagas/outbound.hpp"
#include "protocols/services/settings.hpp"
#include "sagas/engine/linking/link_domains.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/grant_warnings.hpp"

namespace bv::tools {

result<void> check_aggregate_names(std::vector<const schema::aggregate_contract*> all) {
  std::ranges::stable_sort(all, {}, [](const auto* one) { return std::string_view(one->name()); });
  const auto twice =
      std::ranges::adjacent_find(all, [](const auto* one, const auto* next) { return one->name() == next->name(); });
  if (twice == all.end()) return {};
  return failure(error_kind::conflict, "aggregate_name_taken",
                 "two contracts have an aggregate '" + (*twice)->name() + "': " + (*twice)->state().home() + " and " +
                     (*std::next(twice))->state().home() + ". Give one of them another name");
}

result<void> check_names(const std::vector<domain>& all) {
  using kind_and_name = std::pair<std::string_view, std::string>;
  std::map<kind_and_name, const domain*> owners;
  for (const auto& one : all) {
    std::vector<kind_and_name> names{{"domains", one.name}};
    for (const auto& type : one.aggregates) names.emplace_back("aggregates", type->contract().name());
    for (const auto& view : one.views) names.emplace_back("read models", view.rules->name());
    for (const auto& saga : one.definitions)
      names.emplace_back("sagas", saga.name + " at version " + std::to_string(saga.version));
    for (const auto& [kind, name] : names) {
      const auto [first, fresh] = owners.try_emplace({kind, name}, &one);
      if (fresh) continue;
      const auto advice = how_to_free_name(first->second) + how_to_free_name(&one);
      if (kind == "domains" && advice.empty()) continue;
      auto problem = kind == "aggregates"
                         ? check_aggregate_names(contracts_of(all)).error()
                         : error{error_kind::invalid, "name_taken",
                                 "two " + std::string(kind) + " have the name " + name + ": one in the domain " +
                                     first->second->name + " and one in the domain " + one.name};
      problem.message += advice;
      return failure(std::move(problem));
    }
  }
  return check_aggregate_names(contracts_of(all));
}

result<program> with_apps(program of, const std::optional<app_names>& chosen) {
  if (!chosen || !of.catalog) return of;
  BV_ASSIGN(const auto on, of.catalog->resolve(*chosen));
  if (const auto& present = app_choice_of(*of.domains); present.is_explicit && present.on == on) return of;

  const auto is_built_in = [](const domain& candidate) { return candidate.choice != nullptr; };
  auto domains = *of.domains;
  const auto position = std::ranges::find_if(domains, is_built_in) - domains.begin();
  std::erase_if(domains, is_built_in);
  std::ranges::move(of.catalog->domains_for(on), std::inserter(domains, domains.begin() + position));
  of.domains = std::make_shared<const std::vector<domain>>(std::move(domains));

  auto protocols = of.catalog->protocols;
  std::erase_if(protocols, [&](const edge::protocol& candidate) { return !is_hosted(candidate.apps, on); });
  if (app_choice_of(*of.domains).calls_primary_service)
    std::ranges::copy(of.catalog->primary_service_protocols, std::back_inserter(protocols));
  of.protocols = std::make_shared<const std::vector<edge::protocol>>(std::move(protocols));
  return of;
}

std::vector<const edge::outbound_service*> outbound_services_of(const std::vector<edge::protocol>& protocols) {
  std::vector<const edge::outbound_service*> found;
  for (const auto& protocol : protocols)
    if (protocol.outbound) found.push_back(protocol.outbound.get());
  return found;
}

result<void> check_health(const program& hosted) {
  result<void> health;
  for (const auto& check : hosted.health_checks)
    if (auto outcome = check(); health) health = std::move(outcome);
  return health;
}

result<void> check_code_files_unambiguous(const program& of, const node_config& config,
                                          const std::string& config_file) {
  const auto folder = std::filesystem::path(config_file).parent_path();
  for (const auto& source : of.sources)
    for (const auto& file : source.files ? source.files(config) : std::vector<std::string>()) {
      std::error_code absent;
      if (std::filesystem::exists(folder / file, absent) && !std::filesystem::equivalent(folder / file, file, absent))
        return failure(error_kind::invalid, "config_value",
                       "[" + source.settings.name + "] names " + file + " in the working directory, not " +
                           (folder / file).string() +
                           "; run the command in the directory of the config file, or use an absolute path",
                       config_file);
    }
  return {};
}

result<program> with_loaded_domains(program of, const node_config& config, const runtime::note_handler& notes) {
  BV_ASSIGN(of, with_apps(std::move(of), config.node.apps));
  auto all = *of.domains;
  std::vector<decltype(loaded_domains::link)> links;
  for (const auto& source : of.sources) {
    BV_ASSIGN(auto loaded, source.load(config, all, notes));
    std::ranges::move(loaded.domains, std::back_inserter(all));
    std::ranges::move(loaded.health_checks, std::back_inserter(of.health_checks));
    if (loaded.link) links.push_back(std::move(loaded.link));
  }
  for (const auto& link : links) BV_TRY(link(all));
  BV_TRY(check_names(all));
  BV_TRY(check_schedules(all));
  BV_ASSIGN(all, sagas::link_domains(std::move(all), notes));
  if (notes)
    for (const auto& warning : grant_warnings(all)) notes({runtime::note_level::warning, warning});
  std::vector<std::string> service_names;
  for (const auto* service : outbound_services_of(*of.protocols)) service_names.push_back(service->name);
  for (const auto& hosted : all)
    for (const auto& service : hosted.services) service_names.push_back(service->name());
  for (const auto& name : service_names)
    if (config.of<services::settings>().declared.contains(name))
      return failure(error_kind::invalid, "name_taken",
                     "[services." + name + "]: the program has a service with that name", config.file);
  of.domains = std::make_shared<const std::vector<domain>>(std::move(all));
  return of;
}

}  // namespace bv::tools
