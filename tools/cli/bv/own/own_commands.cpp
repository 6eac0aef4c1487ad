// `bv`: the platform with the included applications, and the commands that only it has.
#include "tools/cli/bv/own/own_commands.hpp"

#include <CLI/CLI.hpp>
#include <memory>

#include "base/version.hpp"
#include "protocols/command_line/above_zero.hpp"
#include "tools/cli/bv/command_line.hpp"
#include "tools/cli/bv/own/bench_command.hpp"
#include "tools/cli/bv/own/chaos_command.hpp"
#include "tools/cli/bv/own/new_command.hpp"
#include "tools/cli/bv/own/trace_command.hpp"
#include "tools/cli/dev/dev_command.hpp"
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
  bench->add_option("--nodes", asked->nodes, "Cluster sizes for scale, such as 5,7; scale-shards takes the first")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::Range(3, 64));
  bench->add_option("--shards", asked->shards, "Shard counts for scale-shards; the rest of scale takes the first")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::Range(1, 1024));
  bench->add_option("--rate", asked->rate, "Operations per second for scale, in the whole cluster")
      ->check(above_zero("a number above 0, such as 50"));
  bench->add_option("--folder", asked->folder, "Directory for temporary data; default: the current directory");
  bench->callback([asked, &call] { call.run = [asked] { return run_bench_command(*asked); }; });
}

void add_dev(CLI::App& app, invocation& call) {
  app.add_subcommand("dev",
                     "Run the Lua or TypeScript project in this directory, and reload it when a file is saved. Exit "
                     "code: 0 stopped, 1 failed, 2 no project. docs/start/first-service.md")
      ->callback([&call] { call.run = [&call] { return dev::run_dev(call.of); }; });
}

void add_own_commands(CLI::App& app, invocation& call) {
  add_new_command(app, call);
  add_dev(app, call);
  add_bench(app, call);
#ifdef BV_WITH_SHOP
  add_trace_command(app, call);
  add_chaos_commands(app, call);
  add_drill_command(app, call);
#endif
}

}  // namespace

int run_bv(int count, char** words) {
  return run_command_line(
      count, words,
      {"bv", "BitVelocity: durable actors, sagas and their protocols.", "bv " BV_VERSION, add_own_commands},
      whole_program());
}

}  // namespace bv::tools
