// `bv`: the platform with the included applications, and the commands that only it has.
#include "tools/cli/bv/own/own_commands.hpp"

#include <CLI/CLI.hpp>
#include <initializer_list>
#include <memory>

#include "actors/devices/cli/devices_command.hpp"
#include "actors/shop/cli/catalog_command.hpp"
#include "actors/shop/cli/probe_command.hpp"
#include "actors/wallet/cli/ledger_command.hpp"
#include "actors/wallet/cli/model_command.hpp"
#include "base/version.hpp"
#include "protocols/command_line/above_zero.hpp"
#include "tools/cli/bv/command_line.hpp"
#include "tools/cli/bv/own/bench_command.hpp"
#include "tools/cli/bv/own/chaos_command.hpp"
#include "tools/cli/bv/own/new_command.hpp"
#include "tools/cli/bv/own/trace_command.hpp"
#include "tools/server/program/included_apps.hpp"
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

void add_own_commands(CLI::App& app, invocation& call) {
  const std::initializer_list<void (*)(CLI::App&, invocation&)> commands = {
      add_new_command,
      add_bench,
      BV_IF_SHOP(add_trace_command),
      BV_IF_SHOP(add_chaos_commands),
      BV_IF_SHOP(add_drill_command),
      BV_IF_WALLET(add_ledger),
      BV_IF_SHOP(add_catalog_commands),
      BV_IF_WALLET(add_model_commands),
      BV_IF_DEVICES(add_devices_commands),
      BV_IF_SHOP(add_probe),
  };
  for (const auto add : commands)
    if (add) add(app, call);
}

}  // namespace

int run_bv(int count, char** words) {
  return run_command_line(
      count, words,
      {"bv", "BitVelocity: durable actors, sagas and their protocols.", "bv " BV_VERSION, add_own_commands},
      whole_program());
}

}  // namespace bv::tools
