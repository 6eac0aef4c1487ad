// The command line of `bv connectors`.
#include <CLI/CLI.hpp>
#include <memory>

#include "tools/cli/bv/client_commands.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/client/connector_commands.hpp"

namespace bv::tools {
namespace {

void add_replay_window(CLI::App& replay, connector_options& options) {
  auto* after = replay.add_option("--after", options.after, "Start after this cursor, from `show` or /api/events");
  auto* since = replay.add_option("--since", options.since, "Start at this RFC 3339 time");
  replay.add_flag("--from-beginning", options.from_beginning, "Start with the oldest retained event")
      ->excludes(after)
      ->excludes(since);
  replay.add_option("--before", options.before, "End before this RFC 3339 time; default: at the current position");
}

}  // namespace

void add_connector_commands(CLI::App& app, invocation& call) {
  using action = result<void> (*)(rpc::node_client&, const connector_options&, const client_manner&);
  auto* connectors = app.add_subcommand("connectors", "Operate connectors to message brokers, and webhook endpoints");
  connectors->require_subcommand(1);
  const auto options = std::make_shared<connector_options>();
  const auto add = [&](CLI::App* parent, const char* name, const char* about, action run) {
    return add_client(*parent, name, about, call, [options, run](rpc::node_client& node, const client_manner& how) {
      return run(node, *options, how);
    });
  };
  const auto add_with_id = [&](CLI::App* parent, const char* name, const char* about, action run) {
    auto* command = add(parent, name, about, run);
    command->add_option("id", options->id, "The connector's ID, such as kafka.orders or webhook.wh-1")->required();
    return command;
  };

  add(connectors, "list", "List connectors with their status, lag and problem", run_connectors_list)
      ->add_option("--count", options->count_max, "Maximum number of results")
      ->capture_default_str();
  add_with_id(connectors, "show", "Print a connector with its problem, position and retries", run_connectors_show);
  add_with_id(connectors, "pause", "Stop sending or consuming", run_connectors_pause);
  add_with_id(connectors, "resume", "Continue from the stored position, and retry waiting events now",
              run_connectors_resume);
  add_replay_window(*add_with_id(connectors, "replay", "Send past events again", run_connectors_replay), *options);
  add_with_id(connectors, "cancel-replay", "Stop the running replay", run_connectors_cancel_replay);
  auto* seek =
      add_with_id(connectors, "seek", "Move an incoming Kafka connector's position, or resume a stopped partition",
                  run_connectors_seek);
  seek->add_option("partition", options->partition, "TOPIC/NUMBER; default: all stopped partitions");
  seek->add_option("--to", options->to, "oldest, end, or the offset of the next record to apply")->required();
  add_with_id(connectors, "delete", "Delete a connector that the config no longer has, or a webhook endpoint",
              run_connectors_delete);

  auto* letters = connectors->add_subcommand("deadletters", "Manage the events that a connector could not deliver");
  letters->require_subcommand(1);
  add_with_id(letters, "list", "List the dead letters of a connector", run_connectors_dead_letters);
  add_with_id(letters, "retry", "Send dead letters again", run_connectors_retry)
      ->add_option("event", options->event_ids, "The event IDs; default: all");
  auto* discard = add_with_id(letters, "discard", "Remove dead letters without sending them", run_connectors_discard);
  auto* events = discard->add_option("event", options->event_ids, "The event IDs");
  discard->add_flag("--all", options->all, "Discard all dead letters")->excludes(events);
}

}  // namespace bv::tools
