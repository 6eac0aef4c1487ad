#include "actors/app_catalog.hpp"

#include <algorithm>
#include <set>

#include "actors/domains.hpp"
#include "actors/shared/payment_protocols.hpp"
#include "actors/shared/processor/sim/simulated_service.hpp"
#include "base/text/split.hpp"
#include "protocols/protocols.hpp"

#define BV_APP(name, included) \
  namespace bv::apps {         \
  app name();                  \
  }
#include "actors/app_names.inc"
#undef BV_APP

namespace bv {
namespace {

app_names with_required(const app_catalog& catalog, app_names pending) {
  std::set<std::string> found;
  while (!pending.empty()) {
    const auto [name, is_new] = found.insert(pending.back());
    pending.pop_back();
    if (is_new) std::ranges::copy(catalog.apps.at(*name).required, std::back_inserter(pending));
  }
  return {found.begin(), found.end()};
}

void assign_domains(app_catalog& catalog, const std::string& app_name) {
  for (const auto& part : with_required(catalog, {app_name}))
    for (const auto& name : catalog.apps.at(part).domains) {
      const auto listed = std::ranges::find(catalog.domains, name, &domain::name);
      BV_ASSERT(listed != catalog.domains.end(), "an application lists the stored names of domains that are built");
      if (std::ranges::count(listed->apps, app_name) == 0) listed->apps.push_back(app_name);
    }
}

}  // namespace

result<app_names> app_catalog::resolve(const app_names& chosen) const {
  for (const auto& name : chosen)
    if (std::ranges::count(available, name) == 0)
      return failure(
          error_kind::invalid, "app_unknown",
          "there is no application \"" + name + "\"; this program " +
              (available.empty() ? "was built without applications (-Dapps)" : "has " + join(available, ", ")));
  return with_required(*this, chosen);
}

std::vector<domain> app_catalog::domains_for(const std::optional<app_names>& on) const {
  app_choice choice{.on = on.value_or(by_default), .by_default = by_default, .is_explicit = on.has_value()};
  choice.primary_service_double = primary_service_double;
  auto extended = domains;
  for (const auto& name : choice.on) {
    const auto& described = apps.at(name);
    for (const auto extend : described.extensions) std::ranges::for_each(extended, extend);
    choice.calls_primary_service = choice.calls_primary_service || described.calls_primary_service;
  }
  return choose_domains(extended, choice);
}

app_catalog built_in_catalog() {
  app_catalog catalog{.domains = compiled_domains(),
                      .protocols = *all_protocols(),
                      .primary_service_protocols = payment_protocols(),
                      .primary_service_double = &processor::simulated_service()};
#define BV_APP(name, included)               \
  catalog.apps.emplace(#name, apps::name()); \
  if (included) catalog.available.emplace_back(#name);
#include "actors/app_names.inc"
#undef BV_APP
  catalog.by_default = catalog.available = with_required(catalog, catalog.available);

  for (const auto& [name, described] : catalog.apps) {
    assign_domains(catalog, name);
    for (const auto& protocol : described.protocols) catalog.protocols.emplace_back(protocol).apps = {name};
  }
  return catalog;
}

domain_list all_domains() { return std::make_shared<const std::vector<domain>>(built_in_catalog().domains_for({})); }

}  // namespace bv
