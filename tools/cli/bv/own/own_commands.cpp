// `bv`: the platform with the shop and the ledger, and the commands that only it has.
#include "tools/cli/bv/own/own_commands.hpp"

#include <CLI/CLI.hpp>
#include <memory>

#include "base/version.hpp"
#include "tools/cli/bv/above_zero.hpp"
#include "tools/cli/bv/command_line.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/bv/own/bench_command.hpp"
#include "tools/cli/bv/own/catalog_command.hpp"
#include "tools/cli/bv/own/chaos_command.hpp"
#include "tools/cli/bv/own/devices_command.hpp"
#include "tools/cli/bv/own/model_command.hpp"
#include "tools/cli/bv/own/new_command.hpp"
#include "tools/cli/bv/own/probe.hpp"
#include "tools/cli/bv/own/trace_command.hpp"
#include "tools/cli/client/ledger_commands.hpp"
#include "tools/cli/common/exit_codes.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::tools {
namespace {

void add_bench(CLI::App& app, invocation& call) {
  const auto asked = std::make_shared<bench_command_options>();
  auto* bench = app.add_subcommand("bench", "Run a benchmark and compare it with a reference from the same run");
  bench->add_option("name", asked->name, "A benchmark name, or all; an unknown name lists the benchmarks")->required();
  bench->add_flag("--json", asked->json, "Print one JSON object per line");
  bench->add_option("--seconds", asked->seconds, "Seconds per measurement")
      ->check(above_zero("a number of seconds, such as 5"));
  bench->add_option("--seed", asked->seed, "The random seed");
  bench
      ->add_option("--scale", asked->scale,
                   "Size of the data set or the load; the default, 1000000, gives the documented sizes")
      ->check(above_zero("a number above 0, such as 10"));
  bench->add_option("--clients", asked->clients, "Number of clients for http, grpc-commands and checkout-http")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  bench->add_option("--folder", asked->folder, "Directory for temporary data; default: the current directory");
  bench->callback([asked, &call] { call.run = [asked] { return run_bench_command(*asked); }; });
}

void add_ledger(CLI::App& app, invocation& call) {
  auto* ledger = app.add_subcommand("ledger", "Verify the ledger, or create sample accounts");
  ledger->require_subcommand(1);
  add_client(*ledger, "verify", "Verify on a running node that every transfer balances. Exit code 1 if not", call,
             run_ledger_verify);
  const auto asked = std::make_shared<ledger_sample_options>();
  auto* sample = add_client(
      *ledger, "sample", "Create sample merchants, consumers and payments; idempotent", call,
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

int run_probe_command(const probe_options& options, bool as_json) {
  const auto passed = run_probe(options, usual_manner(as_json));
  if (passed) return *passed ? exit_done : exit_failed;
  tell_failure("probe", passed.error(), as_json);
  return exit_usage;
}

void add_probe(CLI::App& app, invocation& call) {
  const auto options = std::make_shared<probe_options>();
  const auto as_json = std::make_shared<bool>();
  auto* probe = app.add_subcommand(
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
  probe->callback(
      [options, as_json, &call] { call.run = [options, as_json] { return run_probe_command(*options, *as_json); }; });
}

void add_own_commands(CLI::App& app, invocation& call) {
  add_new_command(app, call);
  add_bench(app, call);
  add_trace_command(app, call);
  add_chaos_commands(app, call);
  add_drill_command(app, call);
  add_ledger(app, call);
  add_catalog_commands(app, call);
  add_model_commands(app, call);
  add_devices_commands(app, call);
  add_probe(app, call);
}

}  // namespace

int run_bv(int count, char** words) {
  return run_command_line(
      count, words,
      {"bv", "BitVelocity: durable actors, sagas and their protocols.", "bv " BV_VERSION, add_own_commands},
      whole_program());
}

}  // namespace bv::tools
