#include "tools/server/program/platform.hpp"

#include <algorithm>

#include "sim/record/scenario_query.hpp"
#include "tools/server/lua/defined/lua_source.hpp"
#include "tools/server/remote/source.hpp"

namespace bv::tools {

program platform_with(std::vector<domain> own, app_catalog catalog) {
  std::ranges::move(catalog.domains_for({}), std::back_inserter(own));
  auto protocols = catalog.protocols;
  std::ranges::copy(catalog.primary_service_protocols, std::back_inserter(protocols));
  // Lua is loaded last: its read models and sagas may use remote aggregates.
  return {.domains = std::make_shared<const std::vector<domain>>(std::move(own)),
          .protocols = std::make_shared<const std::vector<edge::protocol>>(std::move(protocols)),
          .sources = {remote::source(), repl::lua_source()},
          .catalog = std::make_shared<const app_catalog>(std::move(catalog)),
          .make_scenario_query = sim::make_scenario_query};
}

}  // namespace bv::tools
