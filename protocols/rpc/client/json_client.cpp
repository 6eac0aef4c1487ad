#include "protocols/rpc/json_client.hpp"

#include <algorithm>
#include <random>

#include "base/hash.hpp"
#include "base/schema/json/envelope.hpp"
#include "base/schema/json/json.hpp"
#include "protocols/edge/intake.hpp"
#include "protocols/rpc/client/attempts.hpp"
#include "protocols/rpc/client/cluster_client.hpp"
#include "protocols/rpc/named.hpp"
#include "protocols/rpc/waiting.hpp"

namespace bv::rpc {
namespace {

result<std::string> envelope_of(const remote_client& from, const runtime::logged_event& event) {
  const auto contract = std::ranges::find(from.aggregates(), event.entity.type(),
                                          [](const auto* one) { return std::string_view(one->name()); });
  if (contract == from.aggregates().end())
    return failure(error_kind::not_found, "unknown_type", "the node did not describe this type");
  return schema::event_json(**contract,
                            {event.shard.value,
                             event.offset.value,
                             event.entity,
                             event.ordinal,
                             event.at,
                             event.trace,
                             event.correlation,
                             from.node_name(),
                             {},
                             event.epoch},
                            event.payload);
}

/// One that nobody can guess.
std::string fresh_key() {
  std::random_device source;
  std::string drawn;
  for (int i = 0; i < 4; ++i) drawn += std::to_string(source()) + '-';
  return to_hex(hash128(drawn));
}

/// The id of something that a command makes: the same at each
/// try if the command has an id, else one that nobody can guess.
std::string made_id(std::string_view command_id, const entity_key& of, std::string_view field) {
  auto source = command_id.empty() ? fresh_key() : std::string(command_id);
  return to_hex(hash128(source.append("/").append(of.text()).append("/").append(field)));
}

follow_request request_for(const std::vector<std::string>& types, const std::string& after) {
  follow_request what{{}, after};
  for (const auto& type : types) what.wanted.push_back({type, {}});
  return what;
}

/// The place behind each event: the page's, but for the events that follow in it.
std::vector<std::string> cursors_in(const followed_events& page) {
  std::vector<std::string> all(page.events.size());
  auto at = runtime::parse_cursor(page.cursor);
  for (auto i = all.size(); at && i-- > 0;) {
    const auto& event = page.events[i];
    all[i] = to_text(*at);
    if (event.shard.value >= at->offsets.size()) break;
    at->offsets[event.shard.value] = storage::event_offset{event.offset.value - 1};
  }
  return all;
}

}  // namespace

struct json_client::parts {
  std::unique_ptr<cluster_client> cluster;
  remote_client* node = nullptr;  ///< its first node
  std::string tenant;
  std::chrono::milliseconds retry_for, patience;
  std::string query_tenant = {};  ///< empty: the credential's

  [[nodiscard]] result<named_entity> find(std::string_view entity) const { return find_entity(*node, tenant, entity); }

  /// Under `how.key`, also if that is empty. If it fails, `told` has all but the error.
  result<json_receipt> send(std::string_view entity, std::string_view command, std::string_view parameters,
                            const json_send_options& how, json_problem& told, std::string_view traceparent = {}) const;
};

json_client::json_client(std::unique_ptr<parts> made) : parts_(std::move(made)) {}
json_client::~json_client() = default;

result<std::unique_ptr<json_client>> json_client::connect(const std::string& address, const json_client_options& how) {
  return connect(address, how, {.retry_for = {}});
}

result<std::unique_ptr<json_client>> json_client::connect(const std::string& address, const json_client_options& how,
                                                          const json_session& session) {
  return connect(address, how, session, {});
}

result<std::unique_ptr<json_client>> json_client::connect(const std::string& address, const json_client_options& how,
                                                          const json_session& session,
                                                          const std::map<std::string, std::string>& nodes) {
  remote_options wanted;
  wanted.principal = how.principal;
  wanted.token = session.token;
  wanted.patience = how.patience;
  if (!how.authority.empty()) wanted.tls = tls_options{.authority = how.authority};
  BV_ASSIGN(auto cluster, cluster_client::connect(address, std::move(wanted), nodes));
  auto* const node = &cluster->first();
  auto made = std::make_unique<parts>(parts{std::move(cluster), node, session.tenant, session.retry_for, how.patience});
  if (session.token.empty() && session.tenant != entity_key::default_tenant) made->query_tenant = session.tenant;
  return std::unique_ptr<json_client>(new json_client(std::move(made)));
}

result<json_receipt> json_client::parts::send(std::string_view entity, std::string_view command,
                                              std::string_view parameters, const json_send_options& how,
                                              json_problem& told, std::string_view traceparent) const {
  BV_ASSIGN(const auto to, find(entity));
  BV_ASSIGN(const auto* known, find_command(*to.contract, command));
  schema::message_draft draft(*to.contract, *known);
  draft.set_body(parameters);
  runtime::command_request request{.entity = to.key,
                                   .command = {},
                                   .command_id = how.key,
                                   .from = {},
                                   .deadline = {},
                                   .expected_version = how.if_version};
  request.from.trace = traceparent;
  const auto names = edge::naming_of_client([&](std::string_view field) { return made_id(how.key, to.key, field); });
  BV_ASSIGN(const auto ids, edge::take_in(draft, *to.contract, *known, names, request));
  attempts tries(retry_for, how.stop);
  const auto done = tries.run<runtime::receipt>([&](auto answer) { cluster->ask(request, std::move(answer)); });
  if (!done) {
    told.unsure = tries.unsure();
    told.rejection = std::ranges::count(known->rejections, done.error().code, &schema::rejection::code) > 0;
    return failure(done.error());
  }
  return json_receipt{schema::receipt_json(*to.contract, to.key, done->version, done->events, ids, done->location),
                      done->version, done->repeated};
}

tl::expected<json_receipt, json_problem> json_client::send(std::string_view entity, std::string_view command,
                                                           std::string_view parameters, const json_send_options& how) {
  return send(entity, command, parameters, how, {});
}

tl::expected<json_receipt, json_problem> json_client::send(std::string_view entity, std::string_view command,
                                                           std::string_view parameters, const json_send_options& how,
                                                           std::string_view traceparent) {
  json_problem told;
  told.key = how.key.empty() ? fresh_key() : how.key;
  auto done = parts_->send(entity, command, parameters, {told.key, how.if_version, how.stop}, told, traceparent);
  if (done) return *std::move(done);
  static_cast<error&>(told) = std::move(done).error();
  return tl::unexpected<json_problem>(std::move(told));
}

result<std::string> json_client::ask(std::string_view entity, std::string_view command, std::string_view parameters,
                                     std::string_view command_id) {
  const bool needs_key = command_id.empty() && parts_->retry_for.count() > 0;
  json_problem unheard;
  BV_ASSIGN(auto done, parts_->send(entity, command, parameters,
                                    {.key = needs_key ? fresh_key() : std::string(command_id)}, unheard));
  return std::move(done.json);
}

result<json_state> json_client::read(std::string_view entity) {
  BV_ASSIGN(const auto of, parts_->find(entity));
  BV_ASSIGN(const auto seen, attempts(parts_->retry_for).run<runtime::entity_view>([&](auto answer) {
    parts_->cluster->view({.entity = of.key}, std::move(answer));
  }));
  if (seen.version == 0) return failure(error_kind::not_found, "not_found", "there is no " + std::string(entity));
  BV_ASSIGN(auto json, schema::to_json(of.contract->state(), seen.state));
  return json_state{std::move(json), seen.version};
}

result<std::string> json_client::state(std::string_view entity) {
  BV_ASSIGN(auto seen, read(entity));
  return std::move(seen.json);
}

result<std::string> json_client::query(std::string_view name, std::string_view parameters) {
  BV_ASSIGN(const auto* asked, find_query(*parts_->node, name));
  BV_ASSIGN(const auto message, schema::to_message(asked->parameters(), parameters));
  BV_ASSIGN(const auto found, attempts(parts_->retry_for).run<bytes>([&](auto answer) {
    parts_->node->ask_query(parts_->query_tenant, name, message, std::move(answer));
  }));
  return schema::to_json(asked->answer(), found);
}

result<std::string> json_client::cursor_now(const std::vector<std::string>& types) {
  std::shared_ptr<void> following;
  return answer_to<std::string>(
      [&](auto answer) {
        following = parts_->node->follow(request_for(types, {}),
                                         [answer, first = true](const result<followed_events>& told) mutable {
                                           if (std::exchange(first, false))
                                             answer(told.map([](const auto& page) { return page.cursor; }));
                                         });
      },
      parts_->retry_for + parts_->patience);
}

result<std::string> json_client::cluster() {
  return answer_to<std::string>([&](auto answer) { parts_->node->cluster(std::move(answer)); });
}

std::shared_ptr<void> json_client::follow(const std::vector<std::string>& types, const std::string& after,
                                          std::function<void(const json_event&)> seen,
                                          std::function<void(const error&)> ended) {
  return parts_->node->follow(
      request_for(types, after),
      [from = parts_->node, seen = std::move(seen), ended = std::move(ended)](const result<followed_events>& told) {
        if (!told) {
          if (ended) ended(told.error());
          return;
        }
        const auto cursors = cursors_in(*told);
        for (std::size_t i = 0; i < cursors.size(); ++i) {
          // What a later version of the node has added is not for this client.
          if (const auto envelope = envelope_of(*from, told->events[i])) seen({*envelope, cursors[i]});
        }
      });
}

}  // namespace bv::rpc
