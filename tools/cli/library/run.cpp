#include <algorithm>
#include <bitvelocity/app.hpp>
#include <memory>
#include <set>
#include <utility>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "tools/cli/bv/command_line.hpp"
#include "tools/server/program/platform.hpp"

namespace bv {
namespace {

constexpr std::string_view notifications_domain = "post";

/// A project hosts no included application unless it chooses some. It has notifications only with one of those, or with an application
/// that lists them. Of the platform's simulation code, it has only that of logins. The domains of `apps` move out of `own`.
result<app_catalog> catalog_of_project(std::vector<domain>& own, const app_map& apps) {
  auto catalog = built_in_catalog();
  catalog.by_default.clear();
  for (auto& part : catalog.domains) {
    if (part.apps.empty() && part.name != "identity") part.playbook = nullptr;
    if (part.name == notifications_domain) part.apps = catalog.available;
  }

  app_names names;
  std::set<std::string> listed;
  for (const auto& [name, described] : apps) {
    names.push_back(name);
    listed.insert(described.domains.begin(), described.domains.end());
  }
  const auto is_listed = [&](const domain& part) { return listed.contains(part.name); };
  for (const auto& part : catalog.domains)
    if (is_listed(part) && part.apps.empty() && part.name != notifications_domain)
      return failure(error_kind::invalid, "app_invalid",
                     "an application lists the domain \"" + part.name + "\", which belongs to the platform");
  std::ranges::copy_if(own, std::back_inserter(catalog.domains), is_listed);
  std::erase_if(own, is_listed);
  BV_TRY(catalog.add(apps, names));
  std::erase_if(catalog.domains,
                [](const domain& part) { return part.name == notifications_domain && part.apps.empty(); });
  return catalog;
}

}  // namespace

int run(int count, char** words, const program_name& called, std::vector<domain> domains) {
  return run(count, words, called, std::move(domains), {});
}

int run(int count, char** words, const program_name& called, std::vector<domain> domains, const app_map& apps) {
  auto catalog = catalog_of_project(domains, apps);
  if (!catalog) {
    tools::print_error(called.name, catalog.error());
    return tools::exit_failed;
  }
  const tools::command_line shown{
      .name = called.name,
      .about = called.name + ": durable actors and sagas, on BitVelocity.",
      .version = called.name + " " + called.version + " on BitVelocity " BITVELOCITY_VERSION};
  return tools::run_command_line(count, words, shown, tools::platform_with(std::move(domains), *std::move(catalog)));
}

}  // namespace bv
