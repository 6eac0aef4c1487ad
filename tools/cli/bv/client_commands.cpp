#include "tools/cli/bv/client_commands.hpp"

#include <CLI/CLI.hpp>
#include <iostream>
#include <iterator>
#include <memory>

#include "protocols/schema/sagas/saga.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/client/entity_commands.hpp"
#include "tools/cli/client/events_command.hpp"
#include "tools/cli/client/saga_commands.hpp"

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
  ask->add_option("entity", asked->entity, "TYPE/ID, as cart/alice")->required();
  ask->add_option("command", asked->command, "Its name, as addItem")->required();
  ask->add_option("fields", asked->fields, "A JSON object, as '{\"sku\":\"MUG-1\"}'; - for standard input");
  ask->add_option("--id", asked->command_id,
                  "Of the command: the same one has its effect once, however often it is sent");
  ask->add_option("--if-version", asked->expected_version, "Only if the entity is at this version");
  ask->add_flag("--try", asked->only_try, "Print what would come of it, and store nothing");

  const auto got = std::make_shared<get_options>();
  auto* get = add_client(app, "get", "Print the state of an entity", call,
                         [got](rpc::node_client& node, const client_manner& how) { return run_get(node, *got, how); });
  get->add_option("entity", got->entity, "TYPE/ID, as order/O-1")->required();
  get->add_flag("--watch", got->watch, "Print it again whenever it has changed");

  const auto seen = std::make_shared<events_options>();
  auto* events =
      add_client(app, "events", "Print what has happened", call,
                 [seen](rpc::node_client& node, const client_manner& how) { return run_events(node, *seen, how); });
  events
      ->add_option("--type", seen->types,
                   "Only these: ecommerce.order.paid.v1, order, paid, or with a star; as often as needed")
      ->allow_extra_args(false);
  events->add_option("--entity", seen->entity, "Only of this one: TYPE/ID");
  events->add_flag("--follow", seen->follow, "From now on, until you stop it");
  events->add_option("--after", seen->after, "A cursor of /api/events: only what came later");
  events->add_option("--count", seen->count_max, "At most so many");
}

std::vector<std::string> saga_statuses() {
  const auto* status = sagas::run::contract::reflection().state().find("status");
  return {status->enumeration->values.begin() + 1, status->enumeration->values.end()};  // the first is never seen
}

void add_sagas(CLI::App& app, invocation& call) {
  const auto add_list = [&](CLI::App& to, const char* name, const char* about, bool parked_only) {
    const auto asked = std::make_shared<sagas_options>();
    asked->parked_only = parked_only;
    auto* list = add_client(to, name, about, call, [asked](rpc::node_client& node, const client_manner& how) {
      return run_sagas(node, *asked, how);
    });
    if (!parked_only) list->add_option("--status", asked->status, "Only these")->check(CLI::IsMember(saga_statuses()));
    list->add_option("--definition", asked->definition, "Only runs of this one, as checkout");
    list->add_option("--count", asked->count_max, "At most so many")->capture_default_str();
  };
  add_list(app, "sagas", "List sagas, newest first; bv get saga/ID shows one", false);

  auto* letters = app.add_subcommand("deadletters", "Sagas that could not go on and wait for a person");
  letters->require_subcommand(1);
  add_list(*letters, "list", "List them, newest first", true);
  const auto shown = std::make_shared<get_options>();
  auto* show = add_client(*letters, "show", "Print one, with its steps and what went wrong", call,
                          [shown](rpc::node_client& node, const client_manner& how) {
                            return run_get(node, {.entity = "saga/" + shown->entity}, how);
                          });
  show->add_option("id", shown->entity, "Its id, as checkout-O-1")->required();
  const auto add_change = [&](const char* name, const char* about,
                              result<void> (*act)(rpc::node_client&, const dead_letter_options&,
                                                  const client_manner&)) {
    const auto asked = std::make_shared<dead_letter_options>();
    auto* made = add_client(*letters, name, about, call,
                            [=](rpc::node_client& node, const client_manner& how) { return act(node, *asked, how); });
    made->add_option("id", asked->ids, "Of the sagas")->required();
    return std::pair{made, asked};
  };
  add_change("redrive", "Let them go on where they stopped", run_redrive);
  const auto [discard, discarded] =
      add_change("discard", "Give them up: somebody has put things right by hand", run_discard);
  discard->add_option("--reason", discarded->reason, "Is kept with the saga")->required();
}

}  // namespace

void add_client_commands(CLI::App& app, invocation& call) {
  add_entities(app, call);
  add_sagas(app, call);
}

}  // namespace bv::tools
