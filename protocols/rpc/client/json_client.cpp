#include "protocols/rpc/json_client.hpp"

#include <algorithm>
#include <random>

#include "base/hash.hpp"
#include "protocols/edge/intake.hpp"
#include "protocols/rpc/client/remote_client.hpp"
#include "protocols/rpc/named.hpp"
#include "protocols/rpc/waiting.hpp"
#include "protocols/schema/json/envelope.hpp"
#include "protocols/schema/json/json.hpp"

namespace bv::rpc {
namespace {

result<std::string> envelope_of(const remote_client& from, const runtime::logged_event& event) {
  const auto contract = std::ranges::find(from.aggregates(), event.entity.type(),
                                          [](const auto* one) { return std::string_view(one->name()); });
  if (contract == from.aggregates().end())
    return failure(error_kind::not_found, "unknown_type", "the node did not tell of it");
  return schema::event_json(**contract,
                            {event.shard.value, event.offset.value, event.entity, event.ordinal, event.at, event.trace,
                             event.correlation, from.node_name()},
                            event.payload);
}

/// The id of something that a command makes: the same at each
/// try if the command has an id, else one that nobody can guess.
std::string made_id(std::string_view command_id, const entity_key& of, std::string_view field) {
  std::string drawn;
  if (command_id.empty()) {
    std::random_device source;
    for (int i = 0; i < 4; ++i) drawn += std::to_string(source()) + '-';
  }
  return to_hex(hash128(drawn.append(command_id).append("/").append(of.text()).append("/").append(field)));
}

}  // namespace

struct json_client::parts {
  std::unique_ptr<remote_client> node;

  [[nodiscard]] result<named_entity> find(std::string_view entity) const {
    return find_entity(*node, entity_key::default_tenant, entity);
  }
};

json_client::json_client(std::unique_ptr<parts> made) : parts_(std::move(made)) {}
json_client::~json_client() = default;

result<std::unique_ptr<json_client>> json_client::connect(const std::string& address, const json_client_options& how) {
  remote_options wanted;
  wanted.principal = how.principal;
  wanted.patience = how.patience;
  if (!how.authority.empty()) wanted.tls = tls_options{.authority = how.authority};
  auto made = std::make_unique<parts>();
  BV_ASSIGN(made->node, remote_client::connect(address, std::move(wanted)));
  return std::unique_ptr<json_client>(new json_client(std::move(made)));
}

result<std::string> json_client::ask(std::string_view entity, std::string_view command, std::string_view parameters,
                                     std::string_view command_id) {
  BV_ASSIGN(const auto to, parts_->find(entity));
  BV_ASSIGN(const auto* known, find_command(*to.contract, command));
  schema::message_draft draft(*to.contract, *known);
  draft.set_body(parameters);
  runtime::command_request request{.entity = to.key,
                                   .command = {},
                                   .command_id = std::string(command_id),
                                   .from = {},
                                   .deadline = {},
                                   .expected_version = {}};
  const auto names = edge::naming_of_client([&](std::string_view field) { return made_id(command_id, to.key, field); });
  BV_ASSIGN(const auto ids, edge::take_in(draft, *to.contract, *known, names, request));
  BV_ASSIGN(const auto done, answer_to<runtime::receipt>([&](auto answer) {
              parts_->node->entities().ask(std::move(request), std::move(answer));
            }));
  return schema::receipt_json(*to.contract, to.key, done.version, done.events, ids, done.location);
}

result<std::string> json_client::state(std::string_view entity) {
  BV_ASSIGN(const auto of, parts_->find(entity));
  BV_ASSIGN(const auto seen, answer_to<runtime::entity_view>([&](auto answer) {
              parts_->node->entities().view({.entity = of.key}, std::move(answer));
            }));
  if (seen.version == 0) return failure(error_kind::not_found, "not_found", "there is no " + std::string(entity));
  return schema::to_json(of.contract->state(), seen.state);
}

result<std::string> json_client::query(std::string_view name, std::string_view parameters) {
  BV_ASSIGN(const auto* asked, find_query(*parts_->node, name));
  BV_ASSIGN(auto message, schema::to_message(asked->parameters(), parameters));
  BV_ASSIGN(const auto found, answer_to<bytes>([&](auto answer) {
              parts_->node->ask_query(name, std::move(message), std::move(answer));
            }));
  return schema::to_json(asked->answer(), found);
}

result<std::string> json_client::cluster() {
  return answer_to<std::string>([&](auto answer) { parts_->node->cluster(std::move(answer)); });
}

std::shared_ptr<void> json_client::follow(const std::vector<std::string>& types, const std::string& after,
                                          std::function<void(const json_event&)> seen,
                                          std::function<void(const error&)> ended) {
  follow_request what{{}, after};
  for (const auto& type : types) what.wanted.push_back({type, {}});
  return parts_->node->follow(std::move(what), [from = parts_->node.get(), seen = std::move(seen),
                                                ended = std::move(ended)](const result<followed_events>& told) {
    if (!told) {
      if (ended) ended(told.error());
      return;
    }
    for (const auto& event : told->events) {
      const bool last = &event == &told->events.back();
      // What a later version of the node has added is not for this client.
      if (const auto envelope = envelope_of(*from, event)) seen({*envelope, last ? told->cursor : std::string()});
    }
  });
}

}  // namespace bv::rpc
