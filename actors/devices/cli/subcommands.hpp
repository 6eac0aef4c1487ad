#pragma once

namespace bv {
class subcommand_registry;
}

namespace bv::tools {

/// `bv devices simulate`.
void add_devices_commands(subcommand_registry& registry);

}  // namespace bv::tools
