#include "tools/cli/bv/sim_commands.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>

#include "protocols/command_line/above_zero.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "tools/cli/bv/apps/apps_option.hpp"
#include "tools/cli/bv/simulation/apps_under_test.hpp"
#include "tools/cli/bv/simulation/simulated_code.hpp"
#include "tools/cli/sim/explore_command.hpp"
#include "tools/cli/sim/mutants_command.hpp"
#include "tools/cli/sim/record_command.hpp"
#include "tools/cli/sim/run_command.hpp"
#include "tools/server/lua/defined/lua_files.hpp"

namespace bv::tools {
namespace {

struct sim_request {
  sim_run_options run;
  sim_mutants_options mutants;
  bool list_json = false;
};

int refuse_simulation(const error& why) {
  print_error("bv sim", why);
  return exit_usage;
}

template <class Options>
int run_with_code(const program& whole, const std::string& scenario, Options options, int (*command)(const Options&),
                  bool needs_definitions = false) {
  const auto chosen = with_simulated_apps(whole, scenario, options.code.config_file);
  if (!chosen) return refuse_simulation(chosen.error());
  const auto hosted = load_simulated_code(*chosen, options.code);
  if (!hosted) return refuse_simulation(hosted.error());
  if (needs_definitions && (*hosted)->size() == chosen->domains->size()) {
    std::fputs("bv sim: the files of --lua define no aggregate, view, saga, schedule or invariant\n", stderr);
    return exit_usage;
  }
  options.hosted = *hosted;
  return command(options);
}

int explore_with_code(const program& whole, sim_explore_options options) {
  const auto chosen = with_simulated_apps(whole, options.workload, options.code.config_file);
  if (!chosen) return refuse_simulation(chosen.error());
  if (std::error_code ignored; options.code.config_file.empty() && options.code.lua_files.empty() &&
                               options.domains.empty() &&
                               std::ranges::count(*whole.domains, nullptr, &domain::choice) == 0 &&
                               std::filesystem::exists("node.toml", ignored))
    std::fputs("warning: this explores the built-in domains; for your project, add --config node.toml\n", stderr);
  const auto single_apps = single_app_programs(*chosen);
  const auto* const narrowed = smallest_sufficient(single_apps, options);
  if (narrowed == nullptr && options.code.lua_files.empty() && options.code.config_file.empty())
    for (const auto& single : single_apps) options.subsets.push_back(single.domains);
  // With empty files, it would explore the built-in domains and pass.
  return run_with_code(narrowed != nullptr ? *narrowed : whole, options.workload, options, run_sim_explore_command,
                       !options.code.lua_files.empty());
}

int list_sim_scenarios(const program& whole, const sim_request& asked) {
  const auto chosen = with_simulated_apps(whole, {}, asked.run.code.config_file);
  return chosen ? run_sim_list_command(chosen->domains, asked.list_json) : refuse_simulation(chosen.error());
}

void add_code_options(CLI::App& command, user_code& code) {
  command.add_option("--config", code.config_file,
                     "A node's config: simulate its TypeScript handler, Lua files and applications");
  command.add_option("--lua", code.lua_files, "A Lua file with additional definitions for the nodes; repeatable")
      ->allow_extra_args(false);
}

void add_shrink_options(CLI::App& command, bool& shrinks, double& seconds) {
  command.add_flag("!--no-shrink", shrinks, "Do not shrink a failing run");
  command.add_option("--shrink-seconds", seconds, "Time limit for shrinking one failing run; default: 60")
      ->check(above_zero("a number of seconds, such as 60"));
}

int record_with_lua(sim_record_options options, const std::vector<std::string>& lua_files) {
  const auto hosted = lua_files.empty() ? options.hosted : repl::with_lua_files(options.hosted, lua_files);
  if (!hosted) {
    print_error("bv sim record", hosted.error());
    return exit_usage;
  }
  options.hosted = *hosted;
  return run_sim_record_command(options);
}

int check_sim_scenario(const sim_run_options& options) {
  return run_sim_check_command(options.hosted, options.scenario);
}

void add_record(CLI::App& sim, invocation& call) {
  const auto asked = std::make_shared<sim_record_options>();
  auto& options = *asked;
  auto* record = sim.add_subcommand("record", "Write a scenario that replays a saga from production");
  record->add_option("--saga", options.saga, "The saga ID, such as checkout-ORDER")->required();
  auto* from = record->add_option_group("from", "Where to read the saga's events");
  from->add_option("--data-dir", options.data_dir, "Data directory of a node that is not running");
  from->add_option("--connect", options.address, "The HTTP URL of a running node, such as http://localhost:8080");
  from->require_option(1);
  record->add_option("--ca", options.authority, "With https: PEM file of the CA that issued the node's certificate");
  record->add_option("--token", options.token, "With --connect: a bearer token, such as one from bv token");
  record->add_option("--shards", options.shards, "With --data-dir: the node's shard count")->check(CLI::Range(1, 1024));
  record->add_option("--encryption-key-file", options.encryption_key_file,
                     "With --data-dir: the node's [storage] encryption_key_file");
  record->add_option("--out", options.out_file, "The file to write; default: standard output");
  record->add_flag("--json", options.json, "Print the result as JSON");
  const auto lua_files = std::make_shared<std::vector<std::string>>();
  record->add_option("--lua", *lua_files, "With --data-dir: a Lua file of the node; repeatable")
      ->allow_extra_args(false);
  add_apps_option(*record, call.of);
  record->callback([asked, lua_files, &call] {
    asked->hosted = call.of.domains;
    call.run = [asked, lua_files] { return record_with_lua(*asked, *lua_files); };
  });
}

void add_explore(CLI::App& sim, invocation& call) {
  const auto asked = std::make_shared<sim_explore_options>();
  auto& options = *asked;
  auto* explore = sim.add_subcommand("explore", "Search for failures without a scenario, guided by coverage");
  explore->add_option("--minutes", options.minutes, "Stop after this time; default: 1, unless there is another limit")
      ->check(above_zero("a number of minutes, such as 10"));
  explore->add_option("--cpu-seconds", options.cpu_seconds, "Stop after this CPU time, summed over all processes")
      ->check(above_zero("a number of seconds, such as 60"));
  explore->add_option("--runs", options.runs, "Stop after this number of runs")
      ->check(above_zero("a number of runs, such as 1000"));
  explore->add_flag("--stop-at-first", options.stop_at_first, "Stop at the first finding");
  auto* fail_untested =
      explore->add_flag("--fail-untested", options.fail_untested,
                        "Exit with 1 if a command, event, saga step or compensation was never reached");
  explore
      ->add_option("--allow-untested", options.allowed_untested,
                   "A name from the summary, or its start and *, that may stay untested; repeatable")
      ->allow_extra_args(false)
      ->needs(fail_untested);
  add_code_options(*explore, options.code);
  explore
      ->add_option(
          "--domain", options.domains,
          "A domain to send commands to; repeatable; default: those in Lua and TypeScript, or else the program's own")
      ->allow_extra_args(false);
  explore->add_option("--workload", options.workload,
                      "A scenario whose clients and services to use, in place of generated ones");
  explore->add_option("--strategy", options.strategy,
                      "storms, random, corpus, bandit or rl; default: " + options.strategy);
  explore->add_option("--seed", options.seed, "The seed of the search; default: a random one");
  explore->add_option("--jobs", options.jobs, "Runs at the same time; default: one for each core")
      ->check(CLI::Range(1, 256));
  explore->add_option("--run-cpu-seconds", options.run_cpu_seconds, "A run that needs more is a finding; default: 20")
      ->check(CLI::Range(1, 3600));
  explore->add_option("--plant", options.plant, "Name of a deliberate bug (bv sim mutants), in a build that has them");
  auto* state = explore->add_option("--state", options.state_folder,
                                    "Directory for the corpus and the model; default: " + options.state_folder);
  explore->add_flag("!--no-state", options.keep_state, "Neither load nor save a corpus and a model")->excludes(state);
  explore->add_option("--out", options.out_folder,
                      "Directory for the findings and the report; default: " + options.out_folder);
  add_shrink_options(*explore, options.shrink, options.shrink_seconds);
  explore->add_flag("--json", options.json, "Print the result as JSON");
  add_apps_option(*explore, call.of);
  explore->callback([asked, &call] { call.run = [asked, &call] { return explore_with_code(call.of, *asked); }; });
}

}  // namespace

void add_sim_commands(CLI::App& app, invocation& call) {
  auto* sim = app.add_subcommand("sim", "Run the deterministic simulator: replay scenarios and search for failures");
  sim->require_subcommand(1);

  const auto asked = std::make_shared<sim_request>();
  asked->run.hosted = asked->mutants.hosted = call.of.domains;

  auto& options = asked->run;
  auto* run = sim->add_subcommand("run", "Run a scenario and print a verdict for each seed");
  run->add_option("scenario", options.scenario, "A file, or the name of a shipped one (bv sim list)")->required();
  run->add_option("--seed,--seeds", options.seeds, "N or A..B; default: the scenario's own");
  run->add_option("--jobs", options.jobs, "Seeds that run at the same time; default: one for each core");
  run->add_option("--tier", options.tier, "memory or rocks (real files), instead of the scenario's");
  run->add_option("--plant", options.plant, "Name of a deliberate bug (bv sim mutants), in a build that has them");
  run->add_option("--trace", options.trace_file,
                  "Write the failing or last run as an HTML page, or as NAME.json for the console");
  run->add_option("--out", options.out_folder,
                  "Directory for the shrunk scenario of a failing run; default: the current directory");
  run->add_flag("--json", options.json, "Print one JSON object per seed");
  add_shrink_options(*run, options.shrink, options.shrink_seconds);
  run->add_flag("--timeline", options.timeline, "Print the timeline even if the run passes");
  run->callback([asked, &call] {
    call.run = [asked, &call] { return run_with_code(call.of, asked->run.scenario, asked->run, run_sim_run_command); };
  });

  add_explore(*sim, call);
  add_record(*sim, call);

  auto* list = sim->add_subcommand("list", "List the shipped scenarios");
  list->add_flag("--json", asked->list_json, "Print the result as JSON");
  list->add_option("--config", options.code.config_file,
                   "A node's config: list only the scenarios of its applications");
  list->callback([asked, &call] { call.run = [asked, &call] { return list_sim_scenarios(call.of, *asked); }; });

  auto& hunt = asked->mutants;
  auto* mutants = sim->add_subcommand("mutants", "Look for deliberate bugs, in a build that has them");
  mutants->add_option("--only", hunt.only, "Names of mutants, separated by commas; default: all");
  mutants->add_option("--cpu-seconds", hunt.cpu_seconds_max, "CPU seconds allowed per mutant");
  mutants->add_option("--shrink-trials", hunt.shrink_trials_max,
                      "Maximum runs for shrinking a failure; 0 disables shrinking");
  mutants->add_option("--out", hunt.out_folder, "Directory for the shrunk scenarios");
  mutants->add_option("--jobs", hunt.jobs, "Mutants to test in parallel; default: one for each core");
  mutants->add_flag("--json", hunt.json, "Print one JSON object per mutant");
  mutants->callback([asked, &call] { call.run = [asked] { return run_sim_mutants_command(asked->mutants); }; });

  auto* check = sim->add_subcommand("check", "Validate a scenario and report every problem");
  check->add_option("scenario", options.scenario, "A file, or the name of a shipped one")->required();
  for (auto* command : {run, check}) add_code_options(*command, options.code);
  for (auto* command : {run, check}) add_apps_option(*command, call.of);
  check->callback([asked, &call] {
    call.run = [asked, &call] { return run_with_code(call.of, asked->run.scenario, asked->run, check_sim_scenario); };
  });
}

}  // namespace bv::tools
