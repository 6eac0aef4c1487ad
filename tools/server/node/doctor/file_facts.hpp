#pragma once

#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/program.hpp"
#include "tools/server/node/doctor/node_facts.hpp"

namespace bv::tools::doctor {

/// The facts that come from files: certificates, the disk, the last local backup and the encryption keys.
/// `cipher` is the one that the node has loaded, or null. Blocks.
node_facts read_file_facts(const node_config& config, const program& hosted, const storage::file_cipher* cipher,
                           timestamp now);

}  // namespace bv::tools::doctor
