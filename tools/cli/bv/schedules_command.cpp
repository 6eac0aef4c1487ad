// The command line of `bv schedules`.
#include <CLI/CLI.hpp>
#include <memory>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/bv/client_commands.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/client/schedule_commands.hpp"

namespace bv::tools {
namespace {

constexpr const char* rule_help = "Such as '0 9 1 * *', 'every 5 minutes' or 'every month on day 31 at 09:00'";
constexpr const char* zone_help = "An IANA time zone, such as Europe/Berlin; default: UTC";

void add_schedule_settings(CLI::App& set, schedule_options& options) {
  set.add_option("--rule", options.rule, rule_help)->required();
  set.add_option("--zone", options.zone, zone_help);
  set.add_option("--saga", options.saga, "The name of the saga to start")->required();
  set.add_option("--input", options.input, "The saga's input, as a JSON object");
  set.add_option("--time-field", options.time_field, "A field of the input that receives the scheduled time");
  set.add_option("--overlap", options.overlap, "If the previous run is unfinished: skip, queue, allow or replace")
      ->capture_default_str();
  set.add_option("--missed", options.missed, "The times to run after an outage: latest, skip or all")
      ->capture_default_str();
  set.add_option("--catch-up-max", options.catch_up_max, "With --missed all: the maximum number of times to run")
      ->capture_default_str();
}

void add_schedule_preview(CLI::App& schedules, const std::shared_ptr<schedule_options>& options, invocation& call) {
  constexpr std::size_t preview_count_max = 10'000;
  auto* preview = schedules.add_subcommand("preview", "Print the next times of a rule; needs no node");
  preview->add_option("rule", options->rule, rule_help)->required();
  preview->add_option("--zone", options->zone, zone_help);
  preview->add_option("--after", options->time, "Start after this RFC 3339 time; default: now");
  preview->add_option("--count", options->preview_count, "Number of times")
      ->check(CLI::Range(std::size_t{1}, preview_count_max))
      ->capture_default_str();
  const auto* json = preview->add_flag("--json")->description("Print one JSON object per line");
  preview->callback([options, json, &call] {
    call.run = [options, as_json = json->count() > 0] {
      const auto done = run_schedules_preview(*options, usual_manner(as_json));
      return done ? exit_done : tell_failure("schedules preview", done.error(), as_json);
    };
  });
}

}  // namespace

void add_schedule_commands(CLI::App& app, invocation& call) {
  using action = result<void> (*)(rpc::node_client&, const schedule_options&, const client_manner&);
  auto* schedules = app.add_subcommand("schedules", "Manage schedules, which start sagas at the times of a rule");
  schedules->require_subcommand(1);
  const auto options = std::make_shared<schedule_options>();
  const auto add = [&](const char* name, const char* about, action run) {
    return add_client(*schedules, name, about, call, [options, run](rpc::node_client& node, const client_manner& how) {
      return run(node, *options, how);
    });
  };
  const auto add_with_id = [&](const char* name, const char* about, action run) {
    auto* command = add(name, about, run);
    command->add_option("id", options->id, "The schedule's name")->required();
    return command;
  };

  auto* list = add("list", "List schedules with their next time", run_schedules_list);
  list->add_option("--prefix", options->prefix, "Only names that begin with this text");
  list->add_option("--count", options->count_max, "Maximum number of results")->capture_default_str();
  add_with_id("show", "Print a schedule with its next times and recent runs", run_schedules_show);
  add_with_id("pause", "Stop starting runs", run_schedules_pause)
      ->add_option("--reason", options->reason, "A reason to show with the schedule");
  add_with_id("resume", "Continue with the next time; times during the pause are not run", run_schedules_resume);
  add_with_id("reset", "Plan the next times from now, after a clock was ahead", run_schedules_reset);
  auto* trigger = add_with_id("trigger", "Start an additional run now", run_schedules_trigger);
  trigger->add_option("--at", options->time, "The scheduled time that the run is given, in RFC 3339; default: now");
  add_idempotency_key(*trigger, options->command_id);
  add_schedule_settings(*add_with_id("set", "Create a schedule, or replace all its settings", run_schedules_set),
                        *options);
  add_with_id("delete", "Delete a schedule; its runs continue", run_schedules_delete);
  add_schedule_preview(*schedules, options, call);
}

}  // namespace bv::tools
