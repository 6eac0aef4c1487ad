#include "tools/cli/bv/own/bench_command.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <string>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/bench/benches.hpp"
#include "tools/cli/bv/own/scratch_folder.hpp"

namespace bv::tools {
namespace {

bool run_one(const bench::bench& what, const bench_command_options& options) {
  const scratch_folder folder(options.folder);
  const auto outcome = what.run({.folder = folder.path(),
                                 .seconds = options.seconds,
                                 .seed = options.seed,
                                 .scale = options.scale,
                                 .clients = options.clients,
                                 .nodes = options.nodes,
                                 .shards = options.shards,
                                 .rate = options.rate});
  if (!outcome) {
    std::fprintf(stderr, "bench %s: %s\n", std::string(what.name).c_str(), describe(outcome.error()).c_str());
    return false;
  }
  std::printf("%s\n", (options.json ? bench::to_json(*outcome) : bench::to_text(*outcome)).c_str());
  std::fflush(stdout);
  return true;
}

}  // namespace

int run_bench_command(const bench_command_options& options) {
  bool found = false, succeeded = true;
  const bool is_one = std::ranges::count(bench::benches(), options.name, &bench::bench::name) > 0;
  for (const auto& each : bench::benches()) {
    const bool of_the_subject = !is_one && each.name.starts_with(options.name + "-");
    if (options.name != "all" && options.name != each.name && !of_the_subject) continue;
    if (options.name == "all" && each.required_variable && !std::getenv(each.required_variable)) continue;
    found = true;
    succeeded = run_one(each, options) && succeeded;
  }
  if (found) return succeeded ? exit_done : exit_failed;
  std::fprintf(stderr, "there is no benchmark \"%s\"; there are:\n", options.name.c_str());
  for (const auto& each : bench::benches())
    std::fprintf(stderr, "  %-20s %s\n", std::string(each.name).c_str(), std::string(each.purpose).c_str());
  std::fprintf(stderr, "  %-20s %s\n", "all", "all benchmarks");
  return exit_usage;
}

}  // namespace bv::tools
