// The mock payment provider approves orders and top-ups without collecting money. A node with logins therefore warns
// about it, and one that also has a public URL starts only if the config allows the mock. An upgrade must not keep a
// node from starting, so this applies only to data directories that were created with the file `payments-guarded`.
#pragma once

#include <string_view>

#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/program.hpp"
#include "tools/server/node/telemetry/logging.hpp"

namespace bv::tools {

inline constexpr std::string_view mock_payments_code = "mock_payments";

/// Whether card payments go to the mock, or to the simulated SOAP gateway, which is the same mock.
bool simulates_payments(const node_config& config);

/// False for a program without the built-in domains that take payments.
bool uses_mock_with_logins(const node_config& config, const program& hosted);

/// No node has stored anything in it yet.
bool is_new_data_dir(const node_config& config);

/// Error `mock_payments` if the node must not start.
result<void> check_mock_payments(const node_config& config, const program& hosted);

/// At the start, once the data directory exists: logs the warning, and marks a directory that was new.
void note_mock_payments(const node_config& config, const program& hosted, bool was_new, logger& log);

}  // namespace bv::tools
