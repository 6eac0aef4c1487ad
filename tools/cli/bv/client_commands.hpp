#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// Adds `bv ask`, `get`, `events`, `sagas`, `deadletters` and `analytics`. What
/// was asked for is put into `call`, which returns the exit code.
void add_client_commands(CLI::App& app, invocation& call);

/// These add `bv schedules`, `bv connectors` and `bv mqtt` in the same way.
void add_schedule_commands(CLI::App& app, invocation& call);
void add_connector_commands(CLI::App& app, invocation& call);
void add_mqtt_commands(CLI::App& app, invocation& call);

}  // namespace bv::tools
