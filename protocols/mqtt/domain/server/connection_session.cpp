// From CONNECT to CONNACK, and the end of a connection (MQTT 5, sections 3.1, 3.2 and 3.14).
#include <algorithm>

#include "protocols/mqtt/domain/server/server.hpp"

namespace bv::mqtt {
namespace {

constexpr std::size_t client_id_bytes_max = 256;
/// Of version 5, without its properties.
constexpr std::size_t connack_bytes = 5;

std::string_view why_not_opened(reason code) {
  if (code == reason::not_authorized) return "another user has a session with this client ID";
  if (code == reason::connection_rate_exceeded) return "another device uses this client ID; give each device its own";
  return "the sessions of this user, or the connected sessions of its partition, have reached their size limit";
}

std::string_view why_disconnected(reason code) {
  if (code == reason::session_taken_over) return "another connection uses this client ID";
  if (code == reason::quota_exceeded) return "the session was ended because its queue exceeded a limit";
  if (code == reason::administrative_action) return "an operator has removed the session";
  if (code == reason::success) return "the broker was upgraded; connect again";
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
  if (packet.client_id.size() > client_id_bytes_max ||
      (needs_id && protocol_ == version::v3_1_1 && !packet.clean_start) || (needs_id && protocol_ == version::v3_1))
    return close(reason::client_id_invalid,
                 "a client ID has at most 256 bytes, and a persistent session or MQTT 3.1 needs one");
  is_bridge_ = packet.is_bridge;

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
  handshake_ = std::make_unique<handshake>(handshake{std::move(request), connack_properties(packet)});
  if (!out_.fits(connack_bytes + handshake_->properties.size()))
    return close(reason::packet_too_large, "the client's Maximum Packet Size is too small for the CONNACK");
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
    if (is_reserved_for_others(topic) || access_->route_of(topic) == route::service)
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
  const auto& main = broker_->store(main_partition);
  handshake_->request.partitions = main.partitions();
  handshake_->homes = homes_of(client_id_, main.earlier_partitions(), main.partitions());
  submit_open();
}

void connection::submit_open() {
  const auto home = handshake_->homes.front();
  if (broker_->links()[home]->stalled())
    return close(reason::server_unavailable, "this node cannot write to the client's partition");
  // The earlier connection's operations are rejected after this one.
  if (const auto* const earlier = broker_->store(home).find_session(client_id_))
    if (auto* const client = broker_->queues().subscriber_of(earlier->number).client) client->save_sent();
  handshake_->request.resumes_only = handshake_->homes.size() > 1;
  broker_->submit(home, {0, 0, handshake_->request}, {id_, 0, opening_session});
}

bool connection::is_permitted(const broker::session& stored) const {
  return std::ranges::none_of(stored.subscriptions, [this](const broker::subscription& subscription) {
    return is_failure(check_filter(subscription.filter).code);
  });
}

void connection::on_opened(const operation_result& result) {
  if (result.code == reason::server_moved) return broker_->join(id_, *this);
  if (result.code == reason::use_another_server) {
    handshake_->homes.erase(handshake_->homes.begin());
    return submit_open();
  }
  if (result.code == reason::connection_rate_exceeded) host_.counts().client_id_conflicts.add();
  if (result.code == reason::quota_exceeded &&
      broker_->store(handshake_->homes.front()).used_bytes() >= host_.env().options.state_bytes_max * 9 / 10) {
    host_.counts().state_full.add();
    host_.env().warn("a partition has no room for another connection", client_id_,
                     "add partitions with `bv mqtt partitions`");
  }
  if (!result.opened) return close(result.code, why_not_opened(result.code));
  // A session is not resumed with permissions that no longer cover what it has queued.
  if (const auto& opened = *result.opened; !is_permitted(opened)) {
    broker_->submit(partition_of(opened.number), {opened.number, opened.epoch, broker::close{false, 0}});
    return submit_open();
  }
  phase_ = phase::open;
  append_connack(out_.data(), result.resumed, reason::success, protocol_, handshake_->properties);
  handshake_.reset();
  peer_.proof.reset();
  host_.counts().connects.add();
  heard_at_ = checked_at_ = host_.env().uptime();

  subscriber_ = attach(*result.opened);
  stored_through_ = store().sequence();
  unreleased_ = {session().unreleased.begin(), session().unreleased.end()};
  qos2_count_ = session().qos2_count;
  for (const auto& entry : subscriber_->queue) on_routed(entry.message->source);
  for (const auto& subscription : session().subscriptions) start(subscription, {});
  if (session().has_companion) open_companion(session().epoch);
  wake();
}

subscriber* connection::attach(const broker::session& stored) {
  auto& target = broker_->queues().subscriber_of(stored.number);
  broker_->queues().attach(target, this);
  for (const auto& delivery : stored.deliveries)
    if (!delivery.spilled) out_.add({delivery, target.in_flight[delivery.packet_id], true});
  return &target;
}

/// A companion does not expire, because any node ends it after its session.
void connection::open_companion(std::uint64_t epoch) {
  awaits_companion_ = true;
  if (broker_->links()[main_partition]->stalled())
    return close(reason::server_unavailable, "this node cannot write to the journal");
  const auto& own = session();
  const broker::open request{.client_id = client_id_,
                             .principal = own.principal,
                             .expiry_seconds = own.persistent ? UINT32_MAX : 0,
                             .receive_max = own.receive_max,
                             .quota = own.quota,
                             .companion_of = own.number,
                             .companion_epoch = epoch};
  broker_->submit(main_partition, {0, 0, request}, {id_, 0, opening_companion});
}

void connection::on_companion_opened(const operation_result& result) {
  if (!result.opened) return close(result.code, why_not_opened(result.code));
  awaits_companion_ = false;
  if (!result.opened->replaces_lost && is_permitted(*result.opened)) {
    companion_ = attach(*result.opened);
    return wake();
  }
  broker_->submit(main_partition, {result.opened->number, result.opened->epoch, broker::end{}});
  discard_session(reason::not_authorized, "the session's shared subscriptions cannot be resumed");
}

bytes connection::connack_properties(const connect_packet& packet) const {
  bytes properties;
  append_property(properties, property::receive_maximum, receive_max);
  append_property(properties, property::maximum_packet_size, host_.env().options.packet_size_bytes_max);
  append_property(properties, property::topic_alias_maximum, topic_alias_max);
  if (packet.client_id.empty()) append_property(properties, property::assigned_client_id, client_id_);
  if (expiry_s_ < packet.session_expiry_s) append_property(properties, property::session_expiry, expiry_s_);
  if (keep_alive_s_ != packet.keep_alive_s) append_property(properties, property::server_keep_alive, keep_alive_s_);
  if (packet.wants_response_information) append_property(properties, property::response_information, "$bv/responses/");
  return properties;
}

/// Roles and policies may have changed.
void connection::check_permissions() {
  permitted_topic_.clear();
  for (const auto* const target : {subscriber_, companion_}) {
    if (!target) continue;
    for (const auto& subscription : target->session->subscriptions)
      if (const auto allowed = access_->may_subscribe(unshared(subscription.filter)); is_failure(allowed.code))
        return close(allowed.code, allowed.detail);
  }
}

void connection::on(const disconnect_packet& packet) {
  if (packet.session_expiry_s.value_or(0) > 0 && expiry_s_ == 0)
    return close(reason::protocol_error, "DISCONNECT cannot set a session expiry if CONNECT had none");
  expiry_s_ = std::min(packet.session_expiry_s.value_or(expiry_s_), host_.env().options.session_expiry_s_max);
  end_session(packet.code != reason::success);
}

void connection::on_disconnected(const broker::session& ended, reason why) {
  (ended.companion_of != 0 ? companion_ : subscriber_) = nullptr;
  close(why == reason::success ? reason::server_busy : why, why_disconnected(why));
}

void connection::on_stalled() {
  close(reason::quota_exceeded,
        "the client has not acknowledged a message for too long; its session keeps the message");
}

bool connection::uses(std::uint16_t home) const {
  return subscriber_ ? partition() == home : phase_ == phase::opening && handshake_->homes.front() == home;
}

void connection::close(reason code, std::string_view detail) {
  if (closed()) return;
  const auto properties = out_.explanation(detail);
  // Before its version is known, a client is told only that the version is not supported.
  const bool can_respond = out_.fits(connack_bytes) && (phase_ != phase::awaiting_connect || protocol_ == version::v5 ||
                                                        code == reason::unsupported_version);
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
    save_sent();
    save_progress();
    submit(broker::close{keep_will, expiry_s_});
    broker_->queues().attach(*std::exchange(subscriber_, nullptr), nullptr);
  }
  if (companion_) {
    submit(*companion_, broker::close{false, companion_->session->expiry_seconds});
    broker_->queues().attach(*std::exchange(companion_, nullptr), nullptr);
  }
  if (broker_) std::exchange(broker_, nullptr)->leave(id_);
  responses_.clear();
  pushed_.clear();
  wake();
}

}  // namespace bv::mqtt
