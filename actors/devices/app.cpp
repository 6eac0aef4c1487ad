#include <bitvelocity/app.hpp>

#include "actors/devices/adapters/protocols.hpp"
#include "actors/devices/cli/subcommands.hpp"

namespace bv::apps {

app devices() {
  return {.domains = {"bv_devices", "bv_telemetry"},
          .protocols = {bv::devices::protocol(), telemetry::protocol()},
          .commands = {tools::add_devices_commands}};
}

}  // namespace bv::apps
