#include <bitvelocity/command.hpp>
#include <bitvelocity/toolkit/config.hpp>
#include <memory>

#include "actors/devices/cli/simulated_device.hpp"
#include "actors/devices/cli/simulation.hpp"
#include "actors/devices/cli/subcommands.hpp"

namespace bv::tools {
namespace {

int run_devices_simulate(const devices::simulation_options& options, bool as_json) {
  const auto how = usual_manner(as_json);
  const auto totals = devices::run_simulation(options, how.now, how.remark);
  if (!totals) return tell_failure("devices simulate", totals.error(), as_json);
  const auto accepted = std::to_string(totals->accepted), rejected = std::to_string(totals->rejected);
  how.write(as_json ? "{\"accepted\":" + accepted + ",\"rejected\":" + rejected + "}\n"
                    : accepted + " points accepted, " + rejected + " rejected\n");
  return exit_done;
}

/// `target` is a duration, or an optional one.
template <class Target>
void add_duration_option(CLI::App& command, const std::string& name, Target& target, const std::string& about) {
  const auto store = [name, &target](const std::string& text) {
    constexpr std::chrono::days span_max{366};
    const auto span = config::parse_age(text);
    if (!span || *span > span_max)
      throw CLI::ValidationError(
          name, config::quoted(text) + " is not valid; expected a time from 1s to 366d, such as 90s, 15m, 12h or 7d");
    target = *span;
  };
  command.add_option_function<std::string>(name, store, about)->type_name("TIME");
}

}  // namespace

void add_devices_commands(subcommand_registry& registry) {
  auto* group = registry.root().add_subcommand("devices", "Simulate devices");
  group->require_subcommand(1);
  auto* simulate = group->add_subcommand(
      "simulate",
      "Register a fleet of sensors on a running node and send their readings, with faults that raise alerts");
  const auto options = std::make_shared<devices::simulation_options>();
  const auto as_json = std::make_shared<bool>();
  simulate
      ->add_option("--count", options->count,
                   "Number of devices: freezers, room thermometers, power meters and one shelf")
      ->check(CLI::Range(1, 100'000))
      ->capture_default_str();
  simulate
      ->add_option("--rate", options->readings_per_second,
                   "Readings per second and device; a reading has 1 to 3 points")
      ->check(above_zero("a number of readings, such as 0.5").description(""))
      ->check(CLI::Range(0.001, 100.0))
      ->capture_default_str();
  add_duration_option(*simulate, "--duration", options->run_for,
                      "Stop after this time, such as 10m; default: run until Ctrl-C");
  add_duration_option(*simulate, "--history", options->history,
                      "First send this much history, such as 7d, with one reading per minute");
  simulate->add_option("--seed", options->seed, "The random seed")->capture_default_str();
  simulate->add_option("--shelf-sku", options->shelf_sku, "Let the shelf set the stock of this SKU");
  simulate->add_option("--url", options->api.url, "The node's HTTP address")->capture_default_str();
  auto* user = simulate->add_option("--user", options->api.user, "The user ID to act as in auth mode dev")
                   ->capture_default_str();
  simulate->add_option("--token", options->api.token, "An admin's token or API key")->excludes(user);
  simulate->add_option("--ca", options->api.authority, "PEM file of the CA that issued the node's certificate")
      ->check(CLI::ExistingFile);
  add_duration_option(*simulate, "--retry-for", options->api.retry_for,
                      "Exit with code 1 if the node is unavailable for this long; default: 5m");
  simulate->add_flag("--json", *as_json, "Print the totals as JSON");
  simulate->callback([options, as_json, &registry] {
    if (!options->shelf_sku.empty() && options->count <= devices::shelf_index)
      throw CLI::ValidationError("--shelf-sku", "the fourth device is the shelf, so --count must be at least 4");
    registry.run_after_parsing([options, as_json] { return run_devices_simulate(*options, *as_json); });
  });
}

}  // namespace bv::tools
