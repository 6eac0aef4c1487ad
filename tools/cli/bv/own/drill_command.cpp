#include "tools/chaos/region/drill_command.hpp"

#include <CLI/CLI.hpp>
#include <memory>

#include "tools/cli/bv/own/chaos_command.hpp"

namespace bv::tools {

void add_drill_command(CLI::App& app, invocation& call) {
  const auto options = std::make_shared<chaos::drill_command_options>();
  auto* drill = app.get_subcommand("region")->add_subcommand(
      "drill",
      "Start two local regions under load, cut one off, promote, fail back, and report RTO, RPO and lag.\n"
      "It uses no existing node. Exit code: 0 passed, 1 failed, 2 usage");
  const auto add_number = [drill](const char* name, std::uint32_t& value, const char* about, int low, int high) {
    drill->add_option(name, value, about)->capture_default_str()->check(CLI::Range(low, high));
  };
  add_number("--runs", options->runs, "Number of drills, each on new nodes", 1, 1000);
  add_number("--delay-ms", options->delay_ms, "Network delay between the regions, in each direction", 0, 300);
  add_number("--seconds", options->seconds, "Seconds of load before the partition", 1, 600);
  add_number("--nodes", options->nodes, "Nodes in each region", 1, 7);
  add_number("--clients", options->clients, "Shoppers in each region", 1, 200);
  drill->add_option("--shards", options->shards, "Number of shards")->capture_default_str()->check(CLI::Range(1, 1024));
  drill->add_option("--copies", options->copies, "Which nodes of the first primary store a shard")
      ->capture_default_str()
      ->check(CLI::IsMember({"all", "replicas"}));
  drill->add_option("--seed", options->seed, "Seed for the clients of the first drill")->capture_default_str();
  drill->add_option("--folder", options->folder,
                    "A new or empty directory, which is kept. Default: ./bv-drill-PID, removed on success");
  drill->add_flag("--json", options->json, "Print the report as one JSON object");
  drill->callback([options, &call] { call.run = [options] { return chaos::run_drill_command(*options); }; });
}

}  // namespace bv::tools
