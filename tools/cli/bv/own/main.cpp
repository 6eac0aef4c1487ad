// `bv`: the platform with the shop and the ledger, and the commands that only it has.
#include <CLI/CLI.hpp>
#include <memory>

#include "base/version.hpp"
#include "tools/cli/bv/above_zero.hpp"
#include "tools/cli/bv/command_line.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/bv/own/bench_command.hpp"
#include "tools/cli/bv/own/catalog_command.hpp"
#include "tools/cli/bv/own/chaos_command.hpp"
#include "tools/cli/bv/own/new_command.hpp"
#include "tools/cli/bv/own/trace_command.hpp"
#include "tools/cli/client/ledger_commands.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::tools {
namespace {

void add_bench(CLI::App& app, invocation& call) {
  const auto asked = std::make_shared<bench_command_options>();
  auto* bench = app.add_subcommand("bench", "Measure, against a reference of the same run");
  bench->add_option("name", asked->name, "Which one, or all; a wrong name lists them")->required();
  bench->add_flag("--json", asked->json, "One JSON object a line");
  bench->add_option("--seconds", asked->seconds, "Of measuring, each")->check(above_zero("a number of seconds, as 5"));
  bench->add_option("--seed", asked->seed, "Of everything that draws lots");
  bench->add_option("--scale", asked->scale, "Aggregates of memory and recovery; the largest size of growth")
      ->check(above_zero("a number above 0, as 10"));
  bench->add_option("--clients", asked->clients, "Of checkout-http")->check(CLI::Range(1, 1000))->capture_default_str();
  bench->add_option("--folder", asked->folder, "Where the run's data goes for a while; default: here");
  bench->callback([asked, &call] { call.run = [asked] { return run_bench_command(*asked); }; });
}

void add_ledger(CLI::App& app, invocation& call) {
  auto* ledger = app.add_subcommand("ledger", "Prove the books of all accounts, or fill a market to look at");
  ledger->require_subcommand(1);
  add_client(*ledger, "verify",
             "Read the journal of all accounts while the node serves: does every transfer balance? Exit code 1 if not",
             call, run_ledger_verify);
  const auto asked = std::make_shared<ledger_sample_options>();
  auto* sample = add_client(
      *ledger, "sample", "Open merchants and consumers who buy from them; the same again adds nothing", call,
      [asked](rpc::node_client& node, const client_manner& how) { return run_ledger_sample(node, *asked, how); });
  sample->add_option("--merchants", asked->merchants, "Each with a barcode")
      ->check(CLI::Range(1, 10'000))
      ->capture_default_str();
  sample->add_option("--consumers", asked->consumers, "Each with 500.00 USD")
      ->check(CLI::Range(1, 1'000'000))
      ->capture_default_str();
  sample->add_option("--payments", asked->payments, "Between them")
      ->check(CLI::Range(0, 10'000'000))
      ->capture_default_str();
}

void add_own_commands(CLI::App& app, invocation& call) {
  add_new_command(app, call);
  add_bench(app, call);
  add_trace_command(app, call);
  add_chaos_commands(app, call);
  add_ledger(app, call);
  add_catalog_commands(app, call);
}

}  // namespace
}  // namespace bv::tools

int main(int count, char** words) {
  using namespace bv::tools;
  return run_command_line(
      count, words,
      {"bv", "BitVelocity: durable actors, sagas and their protocols.", "bv " BV_VERSION, add_own_commands},
      whole_program());
}
