#include "tools/cli/client/entity_commands.hpp"

#include <boost/json.hpp>
#include <condition_variable>
#include <mutex>
#include <utility>

#include "base/schema/contract_builder.hpp"
#include "base/schema/json/envelope.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/tombstone.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/edge/intake.hpp"
#include "protocols/rpc/named.hpp"
#include "protocols/rpc/waiting.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

std::string receipt_text(const rpc::named_entity& of, const runtime::receipt& told) {
  std::string events;
  for (const auto ordinal : told.events) {
    const auto* type = of.contract->find_event(ordinal);
    events.append(events.empty() ? "" : ", ")
        .append(type ? schema::snake_case(type->name) : "an event of a newer version");
  }
  return std::string(of.key.type_and_id()) + " is at version " + std::to_string(told.version) + ": " +
         (events.empty() ? "no change" : events) + (told.repeated ? " (result of the original command)" : "");
}

/// What changes of one entity do to whoever waits for them.
struct change_watch {
  std::mutex guard;
  std::condition_variable changed;
  bool due = true, following = false;
  std::optional<error> ended;

  void tell(std::optional<error> end) {
    {
      const std::lock_guard lock(guard);
      due = true;
      if (end) ended = std::move(end);
    }
    changed.notify_one();
  }
  /// Returns when there is something new, or with the error that ended it.
  result<void> wait() {
    std::unique_lock lock(guard);
    changed.wait(lock, [this] { return due; });
    due = false;
    return ended ? result<void>(failure(*ended)) : result<void>();
  }
};

result<runtime::entity_view> view_entity(rpc::node_client& node, const entity_key& key, const client_manner& how) {
  const auto request = [&](runtime::view_handler handler) {
    node.entities().view({.entity = key, .deadline = how.now() + how.timeout}, std::move(handler));
  };
  return rpc::answer_to<runtime::entity_view>(request, how.timeout);
}

/// Prints it, unless it is at the version that was printed last. Its version; 0 if there is no such entity.
result<std::uint64_t> print_state(rpc::node_client& node, const rpc::named_entity& of, const client_manner& how,
                                  std::uint64_t printed) {
  BV_ASSIGN(const auto seen, view_entity(node, of.key, how));
  if (seen.version == 0 || schema::is_gone(*of.contract, seen.state)) return 0;
  if (seen.version == printed) return printed;
  BV_ASSIGN(const auto text, schema::to_json(of.contract->state(), seen.state));
  how.write(repl::to_text(json::parse(text), how.on) + "\n");
  return seen.version;
}

/// A rejection ends the program as that of the command itself would.
result<void> print_trial(rpc::node_client& node, const runtime::command_request& request, const client_manner& how) {
  BV_ASSIGN(const auto text,
            rpc::answer_to<std::string>([&](auto answer) { node.try_out(request, std::move(answer)); }, how.timeout));
  const auto trial = json::parse(text);
  if (const auto* const why = trial.as_object().if_contains("rejection"))
    return failure(error_kind::conflict, std::string(why->at("code").as_string()),
                   std::string(why->at("detail").as_string()));
  how.write(repl::to_text(trial, how.on) + "\n");
  return {};
}

}  // namespace

result<void> run_ask(rpc::node_client& node, const ask_options& what, const client_manner& how) {
  BV_ASSIGN(const auto entity, rpc::find_entity(node, how.tenant, what.entity));
  BV_ASSIGN(const auto* command, rpc::find_command(*entity.contract, what.command));
  schema::message_draft draft(*entity.contract, *command);
  draft.set_body(what.fields);
  runtime::command_request request{.entity = entity.key,
                                   .command = {},
                                   .command_id = what.command_id.empty() ? how.fresh_id() : what.command_id,
                                   .from = {},
                                   .deadline = how.now() + how.timeout,
                                   .expected_version = what.expected_version};
  const auto names = edge::naming_of_client([&](std::string_view field) {
    const bool is_repeatable = !what.command_id.empty() && !command->parameters->find(field)->drawn;
    return is_repeatable ? edge::made_id(what.command_id, entity.key.text(), field) : how.fresh_id();
  });
  BV_ASSIGN(const auto ids, edge::take_in(draft, *entity.contract, *command, names, request));
  if (what.only_try) return print_trial(node, request, how);
  BV_ASSIGN(const auto told,
            rpc::answer_to<runtime::receipt>(
                [&](runtime::receipt_handler answer) { node.entities().ask(std::move(request), std::move(answer)); },
                how.timeout));
  if (how.on.json) {
    how.write(repl::to_text(json::parse(schema::receipt_json(*entity.contract, entity.key, told.version, told.events,
                                                             ids, told.location)),
                            how.on) +
              "\n");
    return {};
  }
  how.write(receipt_text(entity, told) + "\n");
  for (const auto& [name, text] : ids) how.write(std::string(name) + " " + text + "\n");
  return {};
}

result<json::object> read_state(rpc::node_client& node, const std::string& entity, const client_manner& how) {
  BV_ASSIGN(const auto named, rpc::find_entity(node, how.tenant, entity));
  BV_ASSIGN(const auto view, view_entity(node, named.key, how));
  if (view.version == 0 || schema::is_gone(*named.contract, view.state))
    return failure(error_kind::not_found, "not_found", "there is no " + entity);
  BV_ASSIGN(const auto text, schema::to_json(named.contract->state(), view.state));
  return json::parse(text).as_object();
}

result<void> run_get(rpc::node_client& node, const get_options& what, const client_manner& how) {
  if (!what.watch) {
    BV_ASSIGN(const auto state, read_state(node, what.entity, how));
    how.write(repl::to_text(state, how.on) + "\n");
    return {};
  }
  BV_ASSIGN(const auto entity, rpc::find_entity(node, how.tenant, what.entity));
  const auto watch = std::make_shared<change_watch>();
  const auto following = node.follow({.wanted = {{std::string(entity.key.type())}}, .after = {}},
                                     [watch, key = entity.key](const result<rpc::followed_events>& seen) {
                                       if (!seen) return watch->tell(seen.error());
                                       // Whatever was committed before the node knew of us is in the state that is read now.
                                       bool due = !std::exchange(watch->following, true);
                                       for (const auto& event : seen->events) due |= event.entity == key;
                                       if (due) watch->tell({});
                                     });
  for (std::uint64_t printed = 0;;) {
    BV_TRY(watch->wait());
    BV_ASSIGN(printed, print_state(node, entity, how, printed));
    if (printed == 0) how.remark("there is no " + what.entity + " yet");
  }
}

}  // namespace bv::tools
