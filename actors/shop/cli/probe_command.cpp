#include <bitvelocity/command.hpp>
#include <memory>

#include "actors/shop/cli/probe.hpp"
#include "actors/shop/cli/subcommands.hpp"

namespace bv::tools {
namespace {

int run_probe_command(const probe_options& options, bool as_json) {
  const auto passed = run_probe(options, usual_manner(as_json));
  if (passed) return *passed ? exit_done : exit_failed;
  tell_failure("probe", passed.error(), as_json);
  return exit_usage;
}

}  // namespace

void add_probe(subcommand_registry& registry) {
  const auto options = std::make_shared<probe_options>();
  const auto as_json = std::make_shared<bool>();
  auto* probe = registry.root().add_subcommand(
      "probe",
      "Run a synthetic shop transaction that changes neither sales figures nor stock. Exit code 1 if it fails");
  probe->add_option("--url", options->url, "The HTTP address of a node or load balancer")->capture_default_str();
  probe->add_option("--user", options->user, "The user whose cart is used; the ID must start with bv-probe")
      ->capture_default_str();
  auto* token = probe->add_option("--token", options->token, "That user's token or API key, for auth mode jwt");
  probe->add_option("--token-file", options->token_file, "A file that contains the token")->excludes(token);
  probe->add_option("--ca", options->authority, "PEM file of the CA that issued the node's certificate")
      ->check(CLI::ExistingFile);
  probe->add_option("--sku", options->sku, "The product to use; default: the first that is in stock");
  probe->add_option("--checkout", options->checkout, "The checkout's fields as JSON, as for POST /api/orders");
  probe->add_option("--timeout", options->timeout_s, "Seconds to wait for each response")
      ->check(above_zero("a number of seconds, such as 5"))
      ->capture_default_str();
  auto* json = probe->add_flag("--json", *as_json, "Print the report as one JSON object");
  probe->add_flag("--prometheus", options->prints_metrics, "Print the report as Prometheus metrics")->excludes(json);
  probe->callback([options, as_json, &registry] {
    registry.run_after_parsing([options, as_json] { return run_probe_command(*options, *as_json); });
  });
}

}  // namespace bv::tools
