// From CONNECT to CONNACK, and the end of a connection (MQTT 5, sections 3.1, 3.2 and 3.14).
#include <algorithm>

#include "protocols/mqtt/domain/server/server.hpp"

namespace bv::mqtt {
namespace {

constexpr std::size_t client_id_bytes_max = 256;

std::string_view why_not_opened(reason code) {
  if (code == reason::not_authorized) return "another user has a session with this client ID";
  if (code == reason::connection_rate_exceeded) return "another device uses this client ID; give each device its own";
  return "the sessions and retained messages of this user or tenant have reached their size limit";
}

std::string_view why_disconnected(reason code) {
  if (code == reason::session_taken_over) return "another connection uses this client ID";
  if (code == reason::quota_exceeded) return "the session was ended because its queue exceeded a limit";
  return "this node did not reach the journal in time";
}

}  // namespace

void connection::on(const connect_packet& packet) {
  const auto& options = host_.env().options;
  phase_ = phase::authenticating;
  out_.configure(packet);
  explains_ = packet.wants_problem_information;
  if (host_.stopping()) return close(reason::server_unavailable, "the node is stopping");
  const bool needs_id = packet.client_id.empty();
  if (packet.client_id.size() > client_id_bytes_max || (needs_id && protocol_ != version::v5 && !packet.clean_start))
    return close(reason::client_id_invalid, "a client ID has at most 256 bytes, and a persistent session needs one");

  keep_alive_s_ = packet.keep_alive_s;
  const bool lowers_keep_alive = protocol_ == version::v5 && options.keep_alive_s_max > 0 &&
                                 (keep_alive_s_ == 0 || keep_alive_s_ > options.keep_alive_s_max);
  if (lowers_keep_alive) keep_alive_s_ = options.keep_alive_s_max;
  expiry_s_ = std::min(packet.session_expiry_s, options.session_expiry_s_max);
  client_id_ = needs_id ? host_.make_client_id() : std::string(packet.client_id);
  broker::open request{.client_id = client_id_,
                       .address = peer_.address,
                       .clean_start = packet.clean_start,
                       .expiry_seconds = expiry_s_,
                       .receive_max = packet.receive_max};
  if (packet.will) request.will = broker::will{copy_of(*packet.will), packet.will_delay_s, false};
  handshake_ = std::make_unique<handshake>(handshake{std::move(request), needs_id, expiry_s_ < packet.session_expiry_s,
                                                     lowers_keep_alive, packet.wants_response_information});
  host_.env().authenticate(packet, peer_, [run = host_.handle_of(id_)](login outcome) {
    run([outcome = std::move(outcome)](connection& self) { self.on_login(outcome); });
  });
}

void connection::on_login(const login& outcome) {
  if (is_failure(outcome.result.code)) return close(outcome.result.code, outcome.result.detail);
  access_ = outcome.access;
  access_->attach(host_.handle_of(id_));
  auto& request = handshake_->request;
  request.principal = outcome.principal;
  request.generation = outcome.generation;
  request.may_replace = outcome.may_replace;
  if (outcome.has_quota) request.quota = outcome.principal;
  if (request.will) {
    const auto& topic = request.will->message.topic;
    if (is_reserved(topic) || access_->route_of(topic) == route::service)
      return close(reason::topic_name_invalid, "a will cannot be sent to this topic");
    if (const auto allowed = access_->may_publish(topic); is_failure(allowed.code))
      return close(allowed.code, "the will: " + allowed.detail);
    request.will->served = access_->serves_will(topic);
  }
  broker_ = &host_.broker_of(outcome.tenant);
  broker_->join(id_, *this);
}

void connection::on_broker_loaded() {
  phase_ = phase::opening;
  auto request = handshake_->request;
  // A session is not resumed with permissions that no longer cover what it has queued.
  if (const auto* const stored = broker_->store().find_session(request.client_id))
    for (const auto& subscription : stored->subscriptions)
      request.clean_start = request.clean_start || is_failure(check_filter(subscription.filter).code);
  broker_->submit({0, 0, std::move(request)}, {id_, 0, 0});
}

void connection::on_opened(const operation_result& result) {
  if (result.code == reason::connection_rate_exceeded) host_.counts().client_id_conflicts.add();
  if (!result.opened) return close(result.code, why_not_opened(result.code));
  phase_ = phase::open;
  subscriber_ = &broker_->queues().subscriber_of(*result.opened);
  subscriber_->client = this;
  send_connack(result.resumed);
  handshake_.reset();
  peer_.proof.reset();
  host_.counts().connects.add();
  heard_at_ = checked_at_ = host_.env().uptime();

  unreleased_ = {session().unreleased.begin(), session().unreleased.end()};
  qos2_count_ = session().qos2_count;
  for (const auto& delivery : session().deliveries)
    out_.add({delivery, subscriber_->in_flight[delivery.packet_id], true});
  for (const auto& subscription : session().subscriptions) {
    on_subscribed(subscription);
    start_service(subscription, {});
  }
  last_subscribed_ = nullptr;
  wake();
}

void connection::send_connack(bool resumed) {
  bytes properties;
  append_property(properties, property::receive_maximum, receive_max);
  append_property(properties, property::maximum_packet_size, host_.env().options.packet_size_bytes_max);
  append_property(properties, property::topic_alias_maximum, topic_alias_max);
  if (handshake_->assigned_id) append_property(properties, property::assigned_client_id, session().client_id);
  if (handshake_->lowered_expiry) append_property(properties, property::session_expiry, expiry_s_);
  if (handshake_->lowered_keep_alive) append_property(properties, property::server_keep_alive, keep_alive_s_);
  if (handshake_->wants_response_information)
    append_property(properties, property::response_information, "$bv/responses/");
  append_connack(out_.data(), resumed, reason::success, protocol_, properties);
}

/// Roles and policies may have changed.
void connection::check_permissions() {
  permitted_topic_.clear();
  for (const auto& subscription : session().subscriptions)
    if (const auto allowed = access_->may_subscribe(unshared(subscription.filter)); is_failure(allowed.code))
      return close(allowed.code, allowed.detail);
}

void connection::on(const disconnect_packet& packet) {
  if (packet.session_expiry_s.value_or(0) > 0 && expiry_s_ == 0)
    return close(reason::protocol_error, "DISCONNECT cannot set a session expiry if CONNECT had none");
  expiry_s_ = std::min(packet.session_expiry_s.value_or(expiry_s_), host_.env().options.session_expiry_s_max);
  end_session(packet.code != reason::success);
}

void connection::on_disconnected(reason why) {
  subscriber_ = nullptr;
  close(why, why_disconnected(why));
}

void connection::close(reason code, std::string_view detail) {
  if (closed()) return;
  const auto properties = out_.explanation(detail);
  // Before its version is known, a client is told only that the version is not supported.
  const bool can_respond =
      phase_ != phase::awaiting_connect || protocol_ == version::v5 || code == reason::unsupported_version;
  if (phase_ == phase::open)
    append_disconnect(out_.data(), code, protocol_, properties);
  else if (can_respond)
    append_connack(out_.data(), false, code == reason::server_shutting_down ? reason::server_unavailable : code,
                   protocol_, properties);
  (phase_ == phase::open ? host_.counts().connections_failed : host_.counts().connects_rejected).add();
  if (code != reason::server_shutting_down && code != reason::server_unavailable)
    host_.env().on_client_error(client_id_, peer_.address, detail);
  // The will of a client whose credential was revoked is not published.
  end_session(!access_ || access_->check().code != reason::not_authorized);
}

void connection::discard_session(reason code, std::string_view detail) {
  if (subscriber_) submit(broker::discard{});
  close(code, detail);
}

void connection::end_session(bool keep_will) {
  if (std::exchange(phase_, phase::closed) == phase::closed) return;
  if (subscriber_) {
    save_progress();
    submit(broker::close{keep_will, expiry_s_});
    std::exchange(subscriber_, nullptr)->client = nullptr;
  }
  if (broker_) std::exchange(broker_, nullptr)->leave(id_);
  responses_.clear();
  pushed_.clear();
  wake();
}

}  // namespace bv::mqtt
