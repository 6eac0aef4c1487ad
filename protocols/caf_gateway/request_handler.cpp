#include "protocols/caf_gateway/request_handler.hpp"

#include <utility>

#include "base/schema/json/envelope.hpp"
#include "base/schema/json/json_tape.hpp"
#include "protocols/caf_gateway/limits.hpp"
#include "protocols/edge/intake.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/edge/spans/request_span.hpp"
#include "protocols/http/identity.hpp"

namespace bv::caf_gateway {
namespace {

constexpr std::string_view wire_name = "caf", login_method = "login";
constexpr auto time_format = schema::instants::milliseconds;
constexpr int overload_retry_after_ms = 10;

error stopping() { return {error_kind::unavailable, "stopping", "the node is stopping; nothing was done"}; }

error unknown_subscription() {
  return {error_kind::not_found, "unknown_subscription", "the subscription has ended, or never existed"};
}

std::tuple<std::string> one_value(std::string text) { return {std::move(text)}; }

}  // namespace

result<void> request_handler::admit(bool is_login) const {
  if (draining_) return failure(stopping());
  if (!caller_ && !is_login)
    return failure(error_kind::unauthenticated, "login_required", "send `login` first, and wait for its response");
  if (in_flight_.size() < limits::requests_in_flight_max) return {};
  return failure({error_kind::overloaded, "too_many_calls",
                  "a connection has at most " + std::to_string(limits::requests_in_flight_max) +
                      " requests in flight; nothing was done",
                  "", overload_retry_after_ms});
}

template <class Responder, class Start>
void request_handler::serve(edge::call_note note, std::string_view traceparent, Responder respond, Start start) {
  ++context_.counts.requests;
  const auto admitted = admit(note.method == login_method);
  runtime::caller from;
  const edge::request_span span(context_.door.entities().tracing(), traceparent, from);
  span.describe_call("caf", "gateway_actor", note.method);
  if (caller_) span.set_caller(*caller_);
  note.trace = from.trace;
  const Responder finish = [this, span, note = std::move(note), respond = std::move(respond)](auto outcome) {
    if (!outcome) ++context_.counts.requests_refused;
    span.end(outcome);
    if (context_.watch) note.tell(*context_.watch, outcome);
    respond(std::move(outcome));
  };
  if (const result<void> started = admitted ? start(finish, from) : admitted; !started)
    finish(failure(started.error()));
}

template <class Value, class Responder, class Convert>
std::function<void(result<Value>)> request_handler::respond_with(Responder respond, Convert convert) {
  const auto then = std::make_shared<continuation>([=](result<std::any> outcome) {
    if (!outcome) return respond(failure(std::move(outcome).error()));
    respond(convert(std::any_cast<Value>(*std::move(outcome))));
  });
  in_flight_.insert(then);
  return [this, loop = context_.loop, weak = std::weak_ptr(then)](result<Value> outcome) {
    loop->post([this, weak, outcome = std::move(outcome)]() mutable {
      const auto pending = weak.lock();
      if (!pending) return;  // the connection has closed
      in_flight_.erase(pending);
      (*pending)(std::move(outcome).map([](Value value) { return std::any(std::move(value)); }));
    });
  };
}

void request_handler::login(const std::string& token, const std::string& user, const std::string& tenant,
                            responder<std::string> respond) {
  serve({login_method, {}}, {}, std::move(respond), [&](const auto& finish, const runtime::caller&) -> result<void> {
    if (!user.empty()) BV_TRY(edge::believed_principal(user, "user"));
    const edge::credential credential{.wire = wire_name,
                                      .user = user,
                                      .token = token,
                                      .address = client_.address,
                                      .certified = client_.certificate_name};
    const auto accept = [this, tenant](edge::caller caller) { return accept_login(std::move(caller), tenant); };
    context_.door.callers().identify(credential, respond_with<edge::caller>(finish, accept));
    return {};
  });
}

result<std::tuple<std::string>> request_handler::accept_login(edge::caller caller, const std::string& tenant) {
  // Anonymous clients could keep every connection occupied.
  if (caller.is().shown == edge::proof::nothing)
    return failure(error_kind::unauthenticated, "login_required",
                   "send a token or an API key, or connect with a client certificate that the node knows");
  if (!tenant.empty()) {
    BV_ASSIGN(caller, edge::credentials::in_tenant(caller, tenant));
  }
  if (caller_ && (caller.principal() != caller_->principal() || caller.tenant() != caller_->tenant()))
    return failure(error_kind::forbidden, "other_principal",
                   "this connection belongs to " + caller_->principal() + " in the tenant " + caller_->tenant());
  check_subscriptions();  // a new credential does not revive them
  for (const auto id : subscription_ids()) {
    auto& entry = subscriptions_.at(id);
    if (caller.covers(entry.caller)) {
      entry.caller = caller;
      continue;
    }
    entry.events->end({error_kind::forbidden, "scopes_changed",
                       "the new token has fewer scopes; subscribe again after the last cursor"});
    deliver_events(id);
  }
  caller_ = std::move(caller);
  return one_value(caller_->principal());
}

void request_handler::command(const command_message& message, responder<std::string> respond) {
  serve({"command", message.entity}, message.traceparent, std::move(respond),
        [&](const auto& finish, const runtime::caller& from) -> result<void> {
          BV_ASSIGN(const auto fields,
                    schema::json_tape::parse(message.fields.empty() ? std::string_view("{}") : message.fields));
          edge::named_command named{message.entity, message.name, &fields.root(), {}, caller_->tenant()};
          if (!message.key.empty()) {
            BV_ASSIGN(named.command_id, http::command_id_for(message.key, caller_->principal(), "key"));
          }
          BV_ASSIGN(auto taken, edge::take_in(std::move(named), context_.door.contracts(), caller_->principal()));
          taken.request.expected_version = message.expected_version;
          taken.request.from = from;
          const auto render = [contract = taken.contract, entity = taken.entity,
                               made = taken.made](const runtime::receipt& receipt) {
            auto json =
                schema::receipt_json(*contract, entity, receipt.version, receipt.events, made, receipt.location);
            if (receipt.repeated) json.insert(json.size() - 1, R"(,"repeated":true)");
            return one_value(std::move(json));
          };
          context_.door.entities().ask(*caller_, std::move(taken.request),
                                       respond_with<runtime::receipt>(finish, render));
          return {};
        });
}

void request_handler::read(const std::string& entity, const std::string& traceparent,
                           responder<std::uint64_t, std::string> respond) {
  serve({"read", entity}, traceparent, std::move(respond),
        [&](const auto& finish, const runtime::caller&) -> result<void> {
          BV_ASSIGN(const auto key, context_.door.contracts().entity(entity, caller_->tenant()));
          const auto render = [contract = context_.door.contracts().find(key.type()), key](
                                  const runtime::entity_view& view) -> result<std::tuple<std::uint64_t, std::string>> {
            if (!edge::exists(*contract, view)) return failure(edge::no_such_entity(key));
            BV_ASSIGN(auto json, schema::to_json(contract->state(), view.state, time_format));
            return std::tuple(view.version, std::move(json));
          };
          context_.door.entities().view(*caller_, {.entity = key}, respond_with<runtime::entity_view>(finish, render));
          return {};
        });
}

void request_handler::query(const std::string& name, const std::string& parameters, const std::string& traceparent,
                            responder<std::string> respond) {
  serve({"query", name}, traceparent, std::move(respond),
        [&](const auto& finish, const runtime::caller&) -> result<void> {
          BV_ASSIGN(const auto* const contract, context_.door.find_query(name));
          schema::message_draft draft(contract->parameters());
          draft.set_body(parameters);
          BV_ASSIGN(auto encoded, draft.finish());
          const auto render = [contract](const bytes& found) {
            return schema::to_json(contract->answer(), found, time_format).map(one_value);
          };
          context_.door.query(*caller_, *contract, std::move(encoded), runtime::consistency::linearizable,
                              respond_with<bytes>(finish, render));
          return {};
        });
}

void request_handler::subscribe(const std::string& types, const std::string& entity,
                                const std::optional<std::string>& after,
                                responder<std::uint64_t, std::string> respond) {
  serve({"subscribe", entity}, {}, std::move(respond), [&](const auto& finish, const runtime::caller&) -> result<void> {
    auto& door = context_.door;
    BV_ASSIGN(auto filter, edge::event_filter::parse(types, entity, door.contracts(), caller_->tenant()));
    BV_ASSIGN(const auto cursor, after ? door.cursor(*after, "after") : ends_of(door.log().events));
    const auto open = [this, caller = *caller_, cursor](const edge::clearance& events) {
      return open_subscription(caller, events, cursor).map([&](auto id) { return std::tuple(id, to_text(cursor)); });
    };
    door.clear(*caller_, std::move(filter), respond_with<edge::clearance>(finish, open));
    return {};
  });
}

result<std::uint64_t> request_handler::open_subscription(const edge::caller& caller, const edge::clearance& events,
                                                         const runtime::log_cursor& after) {
  if (draining_) return failure(stopping());
  if (subscriptions_.size() >= limits::subscriptions_max)
    return failure(error_kind::overloaded, "too_many_subscriptions",
                   "a connection has at most " + std::to_string(limits::subscriptions_max) + " subscriptions");
  const auto id = ++last_subscription_id_;
  const auto on_ready = [loop = context_.loop, weak = weak_from_this(), id] {
    loop->post([weak, id] {
      if (const auto self = weak.lock()) self->deliver_events(id);
    });
  };
  BV_ASSIGN(auto opened, subscription::open(context_.door, events, after, on_ready));
  subscriptions_.emplace(id, subscriber{std::move(opened), caller});
  ++context_.counts.subscriptions_open;
  return id;
}

/// Not reported to the watch, which would take the wait for a slow request.
void request_handler::next(std::uint64_t id, responder<std::vector<std::string>, std::string> respond) {
  if (draining_) return respond(failure(stopping()));
  const auto found = subscriptions_.find(id);
  if (found == subscriptions_.end()) return respond(failure(unknown_subscription()));
  if (found->second.waiting)
    return respond(
        failure(error_kind::conflict, "subscription_busy", "another `next` is waiting for this subscription's events"));
  found->second.waiting = std::move(respond);
  deliver_events(id);
}

void request_handler::deliver_events(std::uint64_t id) {
  const auto found = subscriptions_.find(id);
  if (found == subscriptions_.end()) return;
  auto& [events, caller, waiting] = found->second;
  if (const auto valid = context_.door.callers().check_time(caller); !valid) events->end(valid.error());
  auto batch = waiting ? events->take() : std::nullopt;
  if (!batch) return;
  if (*batch)
    std::exchange(waiting, {})(*std::move(batch));
  else
    remove_subscription(id, batch->error());
}

void request_handler::cancel(std::uint64_t id, responder<bool> respond) {
  respond(std::tuple(remove_subscription(id, unknown_subscription())));
}

bool request_handler::remove_subscription(std::uint64_t id, const error& why) {
  const auto removed = subscriptions_.extract(id);
  if (!removed) return false;
  --context_.counts.subscriptions_open;
  if (removed.mapped().waiting) removed.mapped().waiting(failure(why));
  return true;
}

std::vector<std::uint64_t> request_handler::subscription_ids() const {
  std::vector<std::uint64_t> ids;
  ids.reserve(subscriptions_.size());
  for (const auto& entry : subscriptions_) ids.push_back(entry.first);
  return ids;
}

error request_handler::reject_unknown() {
  ++context_.counts.requests;
  ++context_.counts.requests_refused;
  return {error_kind::invalid, "unknown_message", "the message matches no signature of gateway_actor"};
}

bool request_handler::has_valid_credential() const {
  return caller_ && context_.door.callers().check_time(*caller_).has_value();
}

void request_handler::check_subscriptions() {
  for (const auto id : subscription_ids()) deliver_events(id);
}

void request_handler::drain() {
  draining_ = true;
  for (const auto id : subscription_ids()) remove_subscription(id, stopping());
}

void request_handler::close() {
  drain();
  for (const auto& pending : std::exchange(in_flight_, {}))
    (*pending)(failure(error_kind::timeout, "connection_lost", "the connection is closing; the outcome is unknown"));
}

}  // namespace bv::caf_gateway
