#pragma once

#include <functional>

#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::tools {

/// Where the log ends now.
result<runtime::log_cursor> end_of_log(rpc::node_client& node, const client_manner& how);

/// Behind the cursor's place nothing is left of what lies before the other's.
bool has_reached(const runtime::log_cursor& at, const runtime::log_cursor& end);

/// Hands on the log from `what.after` on, piece by piece, until `use` wants
/// no more, or something goes wrong. `use` is called by one thread at a time.
result<void> read_log(rpc::node_client& node, rpc::follow_request what,
                      const std::function<result<bool>(const rpc::followed_events&)>& use);

}  // namespace bv::tools
