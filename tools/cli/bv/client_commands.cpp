#include "tools/cli/bv/client_commands.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <iostream>
#include <iterator>
#include <memory>

#include "base/schema/sagas/saga.hpp"
#include "base/text/byte_order_mark.hpp"
#include "protocols/command_line/above_zero.hpp"
#include "tools/cli/analytics/export_command.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/client/entity_commands.hpp"
#include "tools/cli/client/events_command.hpp"
#include "tools/cli/client/saga_commands.hpp"
#include "tools/cli/client/saga_timeline.hpp"
#include "tools/cli/sagas/check_command.hpp"
#include "tools/cli/sagas/repair_commands.hpp"

namespace bv::tools {
namespace {

/// `-` stands for what comes on standard input.
std::string text_or_input(const std::string& text) {
  return text == "-" ? std::string(without_mark(std::string(std::istreambuf_iterator<char>(std::cin), {}))) : text;
}

void add_entities(CLI::App& app, invocation& call) {
  const auto asked = std::make_shared<ask_options>();
  auto* ask = add_client(app, "ask", "Send a command to an entity", call,
                         [asked](rpc::node_client& node, const client_manner& how) {
                           asked->fields = text_or_input(asked->fields);
                           return run_ask(node, *asked, how);
                         });
  ask->add_option("entity", asked->entity, "TYPE/ID, such as cart/alice")->required();
  ask->add_option("command", asked->command, "The command name, such as addItem")->required();
  ask->add_option("fields", asked->fields, "A JSON object, such as '{\"sku\":\"MUG-1\"}'; - for standard input");
  ask->add_option("--id", asked->command_id, "Idempotency key: commands with the same ID take effect only once");
  ask->add_option("--if-version", asked->expected_version, "Apply the command only if the entity is at this version");
  ask->add_flag("--try", asked->only_try, "Dry run: print the result and store nothing");

  const auto got = std::make_shared<get_options>();
  auto* get = add_client(app, "get", "Print the state of an entity", call,
                         [got](rpc::node_client& node, const client_manner& how) { return run_get(node, *got, how); });
  get->add_option("entity", got->entity, "TYPE/ID, such as order/O-1")->required();
  get->add_flag("--watch", got->watch, "Print the state again whenever it changes");

  const auto seen = std::make_shared<events_options>();
  auto* events =
      add_client(app, "events", "Print committed events", call,
                 [seen](rpc::node_client& node, const client_manner& how) { return run_events(node, *seen, how); });
  events
      ->add_option("--type", seen->types,
                   "Filter by type: ecommerce.order.paid.v1, order, paid, or a pattern with *; repeatable")
      ->allow_extra_args(false);
  events->add_option("--entity", seen->entity, "Filter by entity: TYPE/ID");
  events->add_flag("--follow", seen->follow, "Print new events until interrupted");
  events->add_option("--after", seen->after, "Start after this cursor of /api/events");
  events->add_option("--count", seen->count_max, "Maximum number of results");
}

void add_analytics_commands(CLI::App& app, invocation& call) {
  auto* group = app.add_subcommand("analytics", "Export events for DuckDB and other tools");
  group->require_subcommand(1);
  const auto options = std::make_shared<analytics_export_options>();
  const auto run = [options](rpc::node_client& node, const client_manner& how) {
    return run_analytics_export(node, *options, how);
  };
  auto* command = add_client(*group, "export",
                             "Add the events since the last run to a directory of compressed files. After a kill or "
                             "exit code 1, run it again to continue; see docs/api/analytics-export.md",
                             call, run);
  command->get_option("--tenant")->description("Export only this tenant; default: all that the credential can read");
  command->add_option("--to", options->directory, "A new or empty directory, or an earlier export")->required();
  command->add_option("--type", options->types, "Select events: order, order.paid, or a pattern with *; repeatable")
      ->allow_extra_args(false);
  command->add_flag("--personal-fields", options->personal_fields, "Include personal fields, as plain text");
  command->add_flag("--skip-dropped", options->skip_dropped, "Continue without events that retention has deleted");
  command->add_option("--batch-bytes", options->batch_bytes, "Uncompressed size of the rows that are written together")
      ->check(CLI::Range(1, 1 << 30))
      ->capture_default_str();
}

std::vector<std::string> saga_statuses() {
  const auto* status = sagas::run::contract::reflection().state().find("status");
  return {status->enumeration->values.begin() + 1, status->enumeration->values.end()};  // the first is never seen
}

CLI::App* add_saga_check(CLI::App& sagas, invocation& call) {
  struct check_request {
    saga_check_options options;
    std::string tenant;
    double timeout_s = 10;
    bool json = false;
  };
  const auto asked = std::make_shared<check_request>();
  auto& options = asked->options;
  options.where.of = call.of;
  auto* check = sagas.add_subcommand(
      "check", "Replay the unfinished runs against new code, and list those that would break. Changes nothing");
  check->add_option("--config", options.config_file,
                    "The config with the new code; default: node.toml if it exists, else the embedded config");
  check->add_option("--definition", options.definition, "Check only the runs of this saga definition");
  add_connection_options(*check, options.where);
  auto* tenant =
      check->add_option("--tenant", asked->tenant, "The tenant; default: the login's tenant, otherwise default");
  check->add_option("--data-dir", options.data_dir, "Read the runs of all tenants from this directory, not from a node")
      ->excludes("--connect")
      ->excludes(tenant);
  check->add_option("--timeout", asked->timeout_s, "Seconds to wait for a response of the node or of a handler")
      ->check(above_zero("a number of seconds, such as 5"))
      ->capture_default_str();
  check->add_flag("--json", asked->json, "Print one JSON object per line, and the totals last");
  check->callback([asked, &call] {
    call.run = [asked] {
      return run_saga_check(asked->options,
                            manner_of_client(asked->options.where, asked->tenant, asked->timeout_s, asked->json));
    };
  });
  return check;
}

void add_saga_subcommands(CLI::App& sagas, invocation& call) {
  const auto list_options = sagas.get_options();
  sagas.require_subcommand(0, 1);
  // The list's options would be ignored, and the command sent to another node than the intended one.
  const auto without_list_options = [&](CLI::App* command) {
    for (auto* option : list_options)
      if (option != sagas.get_help_ptr()) command->excludes(option);
    return command;
  };
  const auto add = [&](const char* name, const char* about, client_action act) {
    return without_list_options(add_client(sagas, name, about, call, std::move(act)));
  };

  const auto shown = std::make_shared<saga_show_options>();
  auto* show =
      add("show", "Print the timeline of a saga, and what it is waiting for",
          [shown](rpc::node_client& node, const client_manner& how) { return run_saga_show(node, *shown, how); });
  show->add_option("id", shown->id, "The saga ID, such as checkout-O-1")->required();
  show->add_option("--count", shown->count_max, "Maximum number of entries, counted from the newest")
      ->check(CLI::Range(1, 1'000'000))
      ->capture_default_str();

  const auto started = std::make_shared<saga_start_options>();
  auto* start = add("start", "Start a saga", [started](rpc::node_client& node, const client_manner& how) {
    started->input = text_or_input(started->input);
    return run_saga_start(node, *started, how);
  });
  start->add_option("definition", started->definition, "The saga definition, such as rental")->required();
  start->add_option("id", started->business_id, "The business ID; the saga's ID is DEFINITION-ID")->required();
  start->add_option("input", started->input, "The input as JSON; - for standard input");
  start->add_option("--owner", started->owner, "The user who may send the definition's owner signals");
  auto* first_signal = start->add_option("--signal", started->signal, "A signal to deliver with the start");
  start->add_option("--payload", started->payload, "The payload of that signal")->needs(first_signal);
  add_idempotency_key(*start, started->command_id);

  const auto sent = std::make_shared<saga_signal_options>();
  auto* signal = add("signal", "Send a signal to a saga", [sent](rpc::node_client& node, const client_manner& how) {
    sent->payload = text_or_input(sent->payload);
    return run_saga_signal(node, *sent, how);
  });
  signal->add_option("id", sent->id, "The saga ID")->required();
  signal->add_option("name", sent->name, "The signal's name")->required();
  signal->add_option("payload", sent->payload, "Any text; - for standard input");
  add_idempotency_key(*signal, sent->command_id);

  const auto cancelled = std::make_shared<saga_cancel_options>();
  auto* cancel =
      add("cancel", "Cancel sagas, which compensates their completed steps",
          [cancelled](rpc::node_client& node, const client_manner& how) { return run_cancel(node, *cancelled, how); });
  cancel->add_option("id", cancelled->ids, "The saga IDs")->required();
  cancel->add_option("--reason", cancelled->reason, "A reason to store with the saga");

  without_list_options(add_saga_check(sagas, call));
}

result<void> confirm_at_terminal(const std::string& question) {
  if (::isatty(STDIN_FILENO) == 0)
    return failure(error_kind::invalid, "not_confirmed", "this would " + question + "; add --yes to confirm it");
  std::cerr << question << "? [y/N] " << std::flush;
  std::string answer;
  if (std::getline(std::cin, answer) && (answer == "y" || answer == "yes")) return {};
  return failure(error_kind::conflict, "not_confirmed", "nothing was changed");
}

void add_repair(CLI::App& letters, invocation& call, const std::string& name, const char* about) {
  const auto asked = std::make_shared<repair_options>(repair_options{.command = name, .confirm = confirm_at_terminal});
  auto* repair = add_client(letters, name, about, call, [asked](rpc::node_client& node, const client_manner& how) {
    asked->result = text_or_input(asked->result);
    return run_repair(node, *asked, how);
  });
  repair->add_option("id", asked->ids, "The saga IDs; omit them to select sagas with the filters below");
  repair->add_option("--reason", asked->reason, "A reason to store with the saga and in the audit trail")
      ->required(name != "redrive");
  if (name == "supply")
    repair->add_option("--result", asked->result,
                       "JSON: the body of an HTTP response, or the result of a child or of a code step; - for "
                       "standard input");
  if (name == "supply" || name == "skip")
    repair->add_option("--call", asked->call, "The position of the call in its step; default: the one that failed")
        ->check(CLI::Range(1, 1000));
  auto& filter = asked->filter;
  repair->add_option("--definition", filter.definition, "Filter by saga definition, such as checkout");
  repair->add_option("--version", filter.version, "Filter by the definition's version")->check(CLI::PositiveNumber);
  repair->add_option("--step", filter.step, "Filter by the step that failed; * matches any text");
  repair->add_option("--code", filter.code, "Filter by error code, such as http_404");
  repair->add_flag("--all", filter.all, "Select all parked sagas");
  repair->add_flag("--dry-run", asked->dry_run, "Print what would be repaired, and change nothing");
  repair->add_flag_callback(
      "--yes", [asked] { asked->confirm = nullptr; }, "Repair a filtered set without asking");
}

void add_sagas(CLI::App& app, invocation& call) {
  const auto add_list = [&](CLI::App& to, const char* name, const char* about, bool parked_only) {
    const auto asked = std::make_shared<sagas_options>();
    asked->parked_only = parked_only;
    auto* list = add_client(to, name, about, call, [asked](rpc::node_client& node, const client_manner& how) {
      return run_sagas(node, *asked, how);
    });
    if (!parked_only)
      list->add_option("--status", asked->status, "Filter by status")->check(CLI::IsMember(saga_statuses()));
    list->add_option("--definition", asked->definition, "Filter by saga definition, such as checkout");
    list->add_option("--attribute", asked->attributes, "Filter by an attribute of the run, as NAME=VALUE; repeatable")
        ->allow_extra_args(false);
    list->add_option("--parent", asked->parent, "List only the children of this run");
    list->add_option("--count", asked->count_max, "Maximum number of results")->capture_default_str();
    return list;
  };
  add_saga_subcommands(*add_list(app, "sagas", "List sagas, newest first, or act on one with a subcommand", false),
                       call);

  auto* letters = app.add_subcommand("deadletters", "Manage parked sagas, which need an operator");
  letters->require_subcommand(1);
  add_list(*letters, "list", "List parked sagas, newest first", true);
  const auto shown = std::make_shared<std::string>();
  auto* show = add_client(
      *letters, "show", "Print a saga with its steps, its error and the repairs that fit", call,
      [shown](rpc::node_client& node, const client_manner& how) { return run_dead_letter_show(node, *shown, how); });
  show->add_option("id", *shown, "The saga ID, such as checkout-O-1")->required();
  add_repair(*letters, call, "redrive", "Resume parked sagas where they stopped, with the current code");
  add_repair(*letters, call, "skip", "Skip the compensation that parked sagas are at, and run the remaining ones");
  add_repair(*letters, call, "supply", "Resume parked sagas as if their failed call had succeeded");
  add_repair(*letters, call, "compensate", "Compensate sagas that were parked before their point of no return");
  add_repair(*letters, call, "discard", "Discard parked sagas after resolving the problem manually");
}

}  // namespace

void add_client_commands(CLI::App& app, invocation& call) {
  add_entities(app, call);
  add_sagas(app, call);
  add_analytics_commands(app, call);
}

}  // namespace bv::tools
