#include "tools/server/program/whole_program.hpp"

#include "actors/domains.hpp"
#include "tools/connector_sim/playbook.hpp"
#include "tools/server/program/platform.hpp"

namespace bv::tools {

const program& whole_program() {
  static const program all = platform_with(connector_sim::with_simulated_connectors(all_domains()));
  return all;
}

}  // namespace bv::tools
