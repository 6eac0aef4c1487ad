#include <bitvelocity/program.hpp>
#include <memory>
#include <utility>

#include "tools/cli/bv/command_line.hpp"
#include "tools/server/program/platform.hpp"

namespace bv {
namespace {

/// A project hosts no application unless it chooses some. It has notifications only together with an application, and
/// of the platform's simulation code only that of logins.
app_catalog catalog_of_project() {
  auto catalog = built_in_catalog();
  catalog.by_default.clear();
  if (catalog.available.empty()) std::erase_if(catalog.domains, [](const domain& part) { return part.name == "post"; });
  for (auto& part : catalog.domains) {
    if (part.apps.empty() && part.name != "identity") part.playbook = nullptr;
    if (part.name == "post") part.apps = catalog.available;
  }
  return catalog;
}

}  // namespace

int run(int count, char** words, const program_name& called, std::vector<domain> domains) {
  const tools::command_line shown{
      .name = called.name,
      .about = called.name + ": durable actors and sagas, on BitVelocity.",
      .version = called.name + " " + called.version + " on BitVelocity " BITVELOCITY_VERSION};
  return tools::run_command_line(count, words, shown, tools::platform_with(std::move(domains), catalog_of_project()));
}

}  // namespace bv
