#include "tools/server/node/config/program.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "protocols/services/settings.hpp"
#include "sagas/engine/linking/link_domains.hpp"
#include "sagas/processor/calls.hpp"
#include "tools/server/node/config/config.hpp"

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
  BV_TRY(check_aggregate_names(contracts_of(all)));
  std::map<std::pair<std::string_view, std::string>, std::string> places;
  const auto take = [&](std::string_view kind, std::string name, const std::string& place) -> result<void> {
    const auto [first, fresh] = places.try_emplace({kind, name}, place);
    if (fresh) return {};
    return failure(error_kind::invalid, "name_taken",
                   "two " + std::string(kind) + " have the name " + name + ": " + first->second + " and " + place);
  };
  for (const auto& one : all) {
    const auto of_domain = "one in the domain " + one.name;
    for (const auto& view : one.views) BV_TRY(take("read models", view.rules->name(), of_domain));
    for (const auto& saga : one.definitions)
      BV_TRY(take("sagas", saga.name + " at version " + std::to_string(saga.version), of_domain));
  }
  return {};
}

result<void> check_health(const program& hosted) {
  result<void> health;
  for (const auto& check : hosted.health_checks)
    if (auto outcome = check(); health) health = std::move(outcome);
  return health;
}

result<program> with_loaded_domains(program of, const node_config& config, const runtime::note_handler& notes) {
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
  std::vector<std::string> service_names{std::string(processor::service_name)};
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
