#include "tools/cli/bv/client_commands.hpp"

#include <CLI/CLI.hpp>
#include <iostream>
#include <iterator>
#include <memory>

#include "base/schema/sagas/saga.hpp"
#include "tools/cli/analytics/export_command.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/client/entity_commands.hpp"
#include "tools/cli/client/events_command.hpp"
#include "tools/cli/client/saga_commands.hpp"
#include "tools/cli/client/saga_timeline.hpp"

namespace bv::tools {
namespace {

/// `-` stands for what comes on standard input.
std::string text_or_input(const std::string& text) {
  return text == "-" ? std::string(std::istreambuf_iterator<char>(std::cin), {}) : text;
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

void add_saga_subcommands(CLI::App& sagas, invocation& call) {
  const auto list_options = sagas.get_options();
  sagas.require_subcommand(0, 1);
  const auto add = [&](const char* name, const char* about, client_action act) {
    auto* command = add_client(sagas, name, about, call, std::move(act));
    // The list's options would be ignored, and the command sent to another node than the intended one.
    for (auto* option : list_options)
      if (option != sagas.get_help_ptr()) command->excludes(option);
    return command;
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

  const auto cancelled = std::make_shared<dead_letter_options>();
  auto* cancel =
      add("cancel", "Cancel sagas, which compensates their completed steps",
          [cancelled](rpc::node_client& node, const client_manner& how) { return run_cancel(node, *cancelled, how); });
  cancel->add_option("id", cancelled->ids, "The saga IDs")->required();
  cancel->add_option("--reason", cancelled->reason, "A reason to store with the saga");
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
  const auto shown = std::make_shared<get_options>();
  auto* show = add_client(*letters, "show", "Print a saga with its steps and its error", call,
                          [shown](rpc::node_client& node, const client_manner& how) {
                            return run_get(node, {.entity = "saga/" + shown->entity}, how);
                          });
  show->add_option("id", shown->entity, "The saga ID, such as checkout-O-1")->required();
  const auto add_change = [&](const char* name, const char* about,
                              result<void> (*act)(rpc::node_client&, const dead_letter_options&,
                                                  const client_manner&)) {
    const auto asked = std::make_shared<dead_letter_options>();
    auto* made = add_client(*letters, name, about, call,
                            [=](rpc::node_client& node, const client_manner& how) { return act(node, *asked, how); });
    made->add_option("id", asked->ids, "The saga IDs")->required();
    return std::pair{made, asked};
  };
  add_change("redrive", "Resume parked sagas where they stopped", run_redrive);
  const auto [discard, discarded] =
      add_change("discard", "Discard parked sagas after resolving the problem manually", run_discard);
  discard->add_option("--reason", discarded->reason, "A reason to store with the saga")->required();
}

}  // namespace

void add_client_commands(CLI::App& app, invocation& call) {
  add_entities(app, call);
  add_sagas(app, call);
  add_analytics_commands(app, call);
}

}  // namespace bv::tools
