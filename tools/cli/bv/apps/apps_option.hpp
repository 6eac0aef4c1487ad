#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>

#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// Adds `--apps`. If it is given, `hosted` gets those applications before the command's callback runs.
CLI::Option* add_apps_option(CLI::App& command, program& hosted);

/// `hosted` with the applications that a file lists, if it lists any. Errors: `app_unknown`; `apps_differ` if `--apps`
/// has chosen others.
result<program> with_apps_of_file(const program& hosted, const std::optional<app_names>& listed,
                                  const std::string& file);

/// The same for a scenario's file or name. It may be empty. Errors also: as find_scenario().
result<program> with_apps_of_scenario(const program& hosted, const std::string& scenario);

}  // namespace bv::tools
