#include "actors/app_catalog.hpp"

#include <algorithm>
#include <set>

#include "base/text/split.hpp"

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

auto invalid_app(const std::string& name, const std::string& problem) {
  return failure(error_kind::invalid, "app_invalid", "the application \"" + name + "\" " + problem);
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

result<void> app_catalog::add(const app_map& added, const app_names& offered) {
  for (const auto& [name, described] : added) {
    if (name.empty() || name == "none" ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != std::string::npos)
      return invalid_app(name, "needs a name of lowercase letters, digits and underscores, other than \"none\"");
    if (!apps.emplace(name, described).second)
      return invalid_app(name, "is included already: choose another name, or omit it from -Dapps");
    for (const auto& required : described.required)
      if (!added.contains(required) && std::ranges::count(available, required) == 0)
        return invalid_app(name, "requires the application \"" + required + "\", which this program does not have");
    for (const auto& listed : described.domains)
      if (std::ranges::count(domains, listed, &domain::name) != 1)
        return invalid_app(name,
                           "lists the domain \"" + listed + "\", but this program needs exactly one of that name");
  }
  for (const auto& [name, described] : added) {
    assign_domains(*this, name);
    for (const auto& protocol : described.protocols) protocols.emplace_back(protocol).apps = {name};
  }
  for (auto* const names : {&available, &by_default}) {
    std::ranges::copy(offered, std::back_inserter(*names));
    *names = with_required(*this, *names);
  }
  return {};
}

}  // namespace bv
