#pragma once

#include <memory>

#include "protocols/admin/operation.hpp"
#include "tools/server/node/operations/config_reload.hpp"

namespace bv::tools {

/// `reload`, without arguments: what `reload` does, which must outlive it. Result: {"config": "node.toml",
/// "taken_up": ["[log] level", …], "after_restart": ["[node] threads", …]}: what differs from what the node
/// ran on, and "warnings" if some settings have no effect. Errors: `bad_arguments`, `bad_config`.
std::unique_ptr<admin::operation> make_reload_operation(config_reload& reload);

}  // namespace bv::tools
