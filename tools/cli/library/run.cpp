#include <bitvelocity/program.hpp>
#include <memory>
#include <utility>

#include "protocols/connector/domain/connectors.hpp"
#include "protocols/identity/identity.hpp"
#include "protocols/identity_simulation.hpp"
#include "protocols/mqtt/domain/mqtt.hpp"
#include "protocols/webhook/domain/webhooks.hpp"
#include "tools/cli/bv/command_line.hpp"
#include "tools/server/program/platform.hpp"

namespace bv {

int run(int count, char** words, const program_name& called, std::vector<domain> domains) {
  domains.push_back(identity::domain().simulated(identity::playbook()));
  domains.push_back(webhooks::domain());
  domains.push_back(connectors::domain());
  domains.push_back(mqtt::domain());
  const tools::command_line shown{
      .name = called.name,
      .about = called.name + ": durable actors and sagas, on BitVelocity.",
      .version = called.name + " " + called.version + " on BitVelocity " BITVELOCITY_VERSION};
  return tools::run_command_line(count, words, shown,
                                 tools::platform_with(std::make_shared<const std::vector<domain>>(std::move(domains))));
}

}  // namespace bv
