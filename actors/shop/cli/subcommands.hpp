#pragma once

namespace bv {
class subcommand_registry;
}

namespace bv::tools {

/// `bv catalog import`, `export` and `picture`.
void add_catalog_commands(subcommand_registry& registry);

/// `bv probe`.
void add_probe(subcommand_registry& registry);

}  // namespace bv::tools
