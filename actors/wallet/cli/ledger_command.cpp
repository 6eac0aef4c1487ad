#include <bitvelocity/command.hpp>
#include <memory>

#include "actors/wallet/cli/ledger_commands.hpp"
#include "actors/wallet/cli/subcommands.hpp"

namespace bv::tools {

void add_ledger(subcommand_registry& registry) {
  auto* ledger = registry.root().add_subcommand("ledger", "Verify the ledger, or create sample accounts");
  ledger->require_subcommand(1);
  registry.add_client(*ledger, "verify", "Verify on a running node that every transfer balances. Exit code 1 if not",
                      run_ledger_verify);
  const auto asked = std::make_shared<ledger_sample_options>();
  auto* sample = registry.add_client(
      *ledger, "sample", "Create sample merchants, consumers and payments; idempotent",
      [asked](rpc::node_client& node, const client_manner& how) { return run_ledger_sample(node, *asked, how); });
  sample->add_option("--merchants", asked->merchants, "Number of merchants, each with a barcode")
      ->check(CLI::Range(1, 10'000))
      ->capture_default_str();
  sample->add_option("--consumers", asked->consumers, "Number of consumers, each with 500.00 USD")
      ->check(CLI::Range(1, 1'000'000))
      ->capture_default_str();
  sample->add_option("--payments", asked->payments, "Number of payments")
      ->check(CLI::Range(0, 10'000'000))
      ->capture_default_str();
}

}  // namespace bv::tools
