#include "tools/server/program/whole_program.hpp"

#include "tools/connector_sim/playbook.hpp"
#include "tools/server/program/platform.hpp"

namespace bv::tools {

const program& whole_program() {
  static const program all = [] {
    auto catalog = built_in_catalog();
#ifdef BV_WITH_SHOP
    catalog.apps.at("shop").extensions.push_back(connector_sim::add_simulated_brokers);
#endif
    return platform_with({}, std::move(catalog));
  }();
  return all;
}

}  // namespace bv::tools
