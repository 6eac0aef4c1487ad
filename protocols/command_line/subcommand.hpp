#pragma once

#include <boost/json/fwd.hpp>
#include <string>

#include "base/result.hpp"
#include "protocols/command_line/manner.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// Uses the standard streams, the system clock and random IDs.
client_manner usual_manner(bool as_json);

/// Prints the error to standard error, and returns the exit code.
int tell_failure(const std::string& command, const error& why, bool as_json);

/// --idempotency-key, for a command that would otherwise take effect again when it is retried.
void add_idempotency_key(CLI::App& to, std::string& command_id);

/// Prints a table, or one JSON object per line.
void print_rows(const boost::json::array& rows, const client_manner& how);

}  // namespace bv::tools
