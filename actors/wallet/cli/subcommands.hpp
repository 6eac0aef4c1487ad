#pragma once

namespace bv {
class subcommand_registry;
}

namespace bv::tools {

/// `bv ledger verify` and `bv ledger sample`.
void add_ledger(subcommand_registry& registry);

/// `bv model train`, `import`, `evaluate`, `promote` and the others.
void add_model_commands(subcommand_registry& registry);

}  // namespace bv::tools
