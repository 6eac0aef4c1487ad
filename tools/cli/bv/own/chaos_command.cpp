#include "tools/cli/bv/own/chaos_command.hpp"

#include <CLI/CLI.hpp>
#include <memory>

#include "protocols/command_line/above_zero.hpp"
#include "tools/chaos/chaos_command.hpp"

namespace bv::tools {

void add_chaos_commands(CLI::App& app, invocation& call) {
  auto* chaos = app.add_subcommand("chaos", "Test real nodes under faults and load");
  chaos->require_subcommand(1);
  const auto asked = std::make_shared<chaos::chaos_command_options>();
  auto* made =
      chaos->add_subcommand("run",
                            "Start nodes, apply load, inject faults, and check client responses against the data\n"
                            "on the disks. Exit code: 0 passed, 1 failed, 2 usage. docs/operating/game-day.md");
  made->add_option("--seconds", asked->seconds, "Seconds to inject faults of all kinds; default: 60")
      ->check(above_zero("a number of seconds, such as 5"));
  made->add_option("--kills", asked->kills, "Number of leader kills, instead of --seconds")
      ->check(CLI::Range(1, 100'000));
  made->add_option("--partitions", asked->partitions,
                   "Number of partitions, instead of --seconds; other faults are mixed in")
      ->check(CLI::Range(1, 100'000));
  made->add_option("--policy", asked->policy,
                   "Choose faults with the policy that bv sim explore --strategy rl saved in this directory")
      ->check(CLI::ExistingDirectory);
  made->add_option("--max-faults", asked->max_faults, "With --policy: stop after this many faults")
      ->check(CLI::Range(1, 100'000));
  made->add_option("--max-outage-ms", asked->max_outage_ms,
                   "With --policy: stop and fail if no client gets a response for this long; default: 30000")
      ->check(CLI::Range(100, 3'600'000));
  made->add_option("--seed", asked->seed, "Seed for faults and clients; default: random, and printed");
  made->add_option("--faults", asked->faults,
                   "Any of kill,pause,partition,one-way,loss,delay,disk-full; default: all that are available");
  made->add_option("--network", asked->network,
                   "namespaces (root, iproute2, nftables) or loopback (kill and pause; as root also disk-full)");
  made->add_option("--nodes", asked->nodes, "Number of nodes")->capture_default_str()->check(CLI::Range(3, 7));
  made->add_option("--copies", asked->copies,
                   "all: every node is a voter of every shard; replicas: three voters, and no other copies")
      ->capture_default_str()
      ->check(CLI::IsMember({"all", "replicas"}));
  made->add_option("--shards", asked->shards, "Number of shards")->capture_default_str()->check(CLI::Range(1, 1024));
  made->add_option("--clients", asked->clients, "Number of clients; each sends one request at a time")
      ->capture_default_str()
      ->check(CLI::Range(1, 1000));
  made->add_option("--folder", asked->folder,
                   "A new or empty directory, which is kept. Default: ./bv-chaos-PID, removed on success");
  made->add_flag("--json", asked->json, "Print the report as one JSON object");
  made->add_option("--report", asked->report_file, "Write the JSON object to this file too");
  made->callback([asked, &call] { call.run = [asked] { return chaos::run_chaos_command(*asked); }; });
}

}  // namespace bv::tools
