#pragma once

#include <string>

#include "tools/cli/sim/user_code.hpp"
#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// `whole` with the applications of a simulation: those of `--apps` or the scenario, or else those of the config. Both
/// names may be empty. Errors: those of with_apps_of_scenario() and of the config.
result<program> with_simulated_apps(const program& whole, const std::string& scenario, const std::string& config_file);

/// The domains of `chosen` and of the user's code. If the config names a handler, this builds and starts it, and sets
/// `code.check_handler`; the handler runs for as long as the domains exist. `log` receives what Lua logs. The process
/// must have one thread. Errors: those of the config, the build, the handler's start and the definitions.
result<domain_list> load_simulated_code(program chosen, user_code& code, const runtime::note_handler& log = {});

}  // namespace bv::tools
