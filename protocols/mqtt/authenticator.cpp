#include "protocols/mqtt/authenticator.hpp"

#include <algorithm>
#include <map>

#include "protocols/edge/principal.hpp"
#include "protocols/mqtt/domain/packets/topics.hpp"
#include "protocols/mqtt/domain/rules/session_store.hpp"

namespace bv::mqtt {
namespace {

/// The ID in the principal of a client of that kind. Without a kind, the whole principal.
std::string_view client_name(const client_kind* kind, std::string_view principal) {
  return principal.substr(kind ? kind->principal_prefix.size() : 0);
}

/// `ROOT/ID` for a client with a kind and `users/NAME` for others, with everything below. A filter is within it only
/// if its first two levels are these.
bool is_below_own_prefix(const client_kind* kind, const edge::caller& who, std::string_view topic) {
  const auto root = kind ? std::string_view(kind->topic_root) : "users";
  topic_levels levels(topic);
  if (levels.next() != root || who.is().shown == edge::proof::nothing) return false;
  const auto name = levels.next();
  return name == client_name(kind, who.principal()) && name != "+" && name != "#";
}

edge::element action_of(std::string_view command) {
  const auto& contract = broker::contract::reflection();
  return edge::element::command_of(contract, *contract.find_command(command));
}

}  // namespace

class authenticator::access final : public client_access {
 public:
  access(const authenticator& host, edge::caller who) : host_(host), who_(std::move(who)) {}
  ~access() override {
    for (const auto& [filter, open] : feeds_) open->close();
  }

  void attach(connection_handle client) override { client_ = std::move(client); }

  verdict check() const override {
    if (who_.is().revoked()) return {reason::not_authorized, "the credential was revoked"};
    if (who_.expires_at() != timestamp{} && who_.lapsed(edge::machine_time()))
      return {reason::maximum_connect_time, "the credential has expired"};
    return {};
  }

  verdict may_publish(std::string_view topic) const override {
    return decide("publish", broker::publish{std::string(topic)}, topic);
  }

  verdict may_subscribe(std::string_view filter) const override {
    if (source_of(filter) == route::service) return {};  // its service decides
    return decide("subscribe", broker::subscribe{std::string(filter)}, filter);
  }

  route route_of(std::string_view topic) const override {
    const auto* const service = find(&topic_service::route_of, topic);
    return service ? service->route_of(topic) : route::broker;
  }

  bool serves_will(std::string_view topic) const override {
    const auto* const service = find(&topic_service::route_of, topic);
    return service && service->accepts_will(who_, topic);
  }

  void handle(const message_view& message, std::string_view key, completion done) override {
    find(&topic_service::route_of, message.topic)->handle({who_, message, key, client_}, std::move(done));
  }

  route source_of(std::string_view filter) const override {
    const auto* const service = find(&topic_service::source_of, filter);
    return service ? service->source_of(filter) : route::broker;
  }

  bool is_stream(std::string_view filter) const override {
    const auto* const service = find(&topic_service::source_of, filter);
    return service && service->is_stream();
  }

  void start(const broker::subscription& subscription, bool repositioned, completion done) override {
    auto* const service = find(&topic_service::source_of, subscription.filter);
    if (service->is_stream() && !repositioned && feeds_.contains(subscription.filter)) return done({});
    stop(subscription.filter);
    const auto& opened = feeds_[subscription.filter] = std::make_shared<feed>(client_, subscription.filter);
    service->start(who_, subscription, opened, std::move(done));
  }

  void stop(std::string_view filter) override {
    if (const auto found = feeds_.find(filter); found != feeds_.end()) feeds_.extract(found).mapped()->close();
  }

 private:
  topic_service* find(route (topic_service::*claims)(std::string_view) const, std::string_view topic) const {
    for (const auto& service : host_.services_)
      if ((*service.*claims)(topic) != route::broker) return service.get();
    return nullptr;
  }

  verdict decide(std::string_view command, const broker::command& input, std::string_view topic) const {
    const auto owns = [&](const auto& service) { return service->is_own(who_, topic); };
    auto action = action_of(command);
    action.for_other_users = !is_below_own_prefix(host_.kind_of(who_.principal()), who_, topic) &&
                             std::ranges::none_of(host_.services_, owns);
    auto ruling = host_.weigh(who_, action, input);
    if (!ruling && ruling.error().code == "not_yours")
      ruling = failure(edge::not_yours(who_, action.scope, "the topic " + std::string(topic)));
    return ruling ? verdict{} : verdict{reason::not_authorized, describe(ruling.error())};
  }

  const authenticator& host_;
  const edge::caller who_;
  connection_handle client_;
  std::map<std::string, std::shared_ptr<feed>, std::less<>> feeds_;
};

authenticator::authenticator(edge::door& door, std::vector<std::unique_ptr<topic_service>> services,
                             std::vector<client_kind> kinds)
    : door_(door), services_(std::move(services)), kinds_(std::move(kinds)) {}

const client_kind* authenticator::kind_of(std::string_view principal) const {
  for (const auto& kind : kinds_)
    if (principal.starts_with(kind.principal_prefix)) return &kind;
  return nullptr;
}

void authenticator::complete(login admitted, login_handler done) const {
  const auto* const kind = kind_of(admitted.principal);
  if (!kind) return done(std::move(admitted));
  kind->admit(door_, std::move(admitted), std::move(done));
}

void authenticator::stop_services() {
  for (const auto& service : services_) service->on_server_stopped();
}

void authenticator::measure(edge::metrics& page) const {
  for (const auto& service : services_) service->measure(page);
}

result<void> authenticator::weigh(const edge::caller& who, const edge::element& action,
                                  const broker::command& input) const {
  const auto ruling = door_.entities().allows(who, action, nullptr, broker::encode(input));
  if (!ruling) door_.entities().audit(who, action, nullptr, &ruling.error());
  return ruling.map([](edge::verdict) {});
}

login authenticator::admit(const result<edge::caller>& who, const std::string& client_id) const {
  const auto ruling = who ? weigh(*who, action_of("connect"), broker::connect{client_id}) : failure(who.error());
  if (ruling) {
    const bool for_any = who->reach_of("mqtt:connect") == edge::reach::any;
    const bool has_quota = who->reach_of("mqtt:publish") != edge::reach::any;
    const auto* const kind = kind_of(who->principal());
    const bool is_own_id = kind && client_name(kind, who->principal()) == client_id;
    return {
        {}, who->tenant(), who->principal(), for_any || is_own_id, has_quota, std::make_shared<access>(*this, *who)};
  }
  auto rejection = verdict_of(ruling.error());
  if (!who && !rejection.temporary) rejection.code = reason::bad_credentials;
  return {std::move(rejection)};
}

void authenticator::serve_will(std::string_view tenant, const broker::sequenced& will, bool in_order,
                               completion done) const {
  for (const auto& service : services_)
    if (service->route_of(will.message.topic) != route::broker)
      return service->handle_will(tenant, will, in_order, std::move(done));
  done({});  // its profile was removed
}

void authenticator::authenticate(const connect_packet& packet, const peer& from, login_handler done) const {
  const auto& callers = door_.callers();
  const auto& proof = std::any_cast<const transport_proof&>(from.proof);
  edge::credential shown{.wire = wire_name, .address = from.address};
  if (proof.certified) shown.certified = proof.certified();
  // Some clients have only a user name field.
  const auto token = packet.password.empty() && !callers.believes() && shown.certified.empty() && !proof.who
                         ? packet.user_name
                         : packet.password;
  if (callers.is_ours(token)) shown.token = token;
  if (callers.believes() && shown.token.empty() && edge::believed_principal(packet.user_name, "user name"))
    shown.user = packet.user_name;
  const std::string client_id(packet.client_id);
  if (proof.who && shown.token.empty() && shown.user.empty())
    return complete(admit(*proof.who, client_id), std::move(done));
  callers.identify(shown, [this, client_id, done = std::move(done)](const result<edge::caller>& who) {
    complete(admit(who, client_id), done);
  });
}

}  // namespace bv::mqtt
