#pragma once

#include <cstddef>

#include "tools/server/node/config/config.hpp"
#include "tools/server/node/telemetry/logging.hpp"

namespace bv::tools {

/// Many services start with a soft limit of 1024 open files, for the sake of programs that use select(): this
/// one may have as many as it is allowed.
void raise_limit_of_open_files();

/// Fails if the limit leaves no descriptor for a client. Asio and CAF would otherwise end the process as it starts.
result<void> check_limit_of_open_files();

/// How many files and sockets a node on this config may want at a time.
std::size_t open_files_wanted(const node_config& config, const program& of);

/// Tells `log` if the process may have fewer.
void warn_if_files_are_few(const node_config& config, const program& of, logger& log);

}  // namespace bv::tools
