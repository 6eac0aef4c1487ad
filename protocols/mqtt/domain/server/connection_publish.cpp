// Messages from the client (MQTT 5, sections 3.3 and 4.3).
#include "base/hash.hpp"
#include "protocols/mqtt/domain/server/server.hpp"

namespace bv::mqtt {

bool connection::resolve_alias(const publish_packet& packet, message_view& message) {
  if (packet.topic_alias > topic_alias_max) {
    close(reason::topic_alias_invalid, "a topic alias is at most " + std::to_string(topic_alias_max));
    return false;
  }
  if (aliases_.size() < packet.topic_alias) aliases_.resize(packet.topic_alias);
  auto& topic = aliases_[packet.topic_alias - 1U];
  if (!message.topic.empty()) topic = message.topic;
  if (topic.empty()) close(reason::protocol_error, "the topic alias has not been defined");
  message.topic = topic;
  return !closed();
}

/// A Mosquitto bridge reports whether it is connected on a topic with its client ID.
bool connection::is_reserved_for_others(std::string_view topic) const {
  return is_reserved(topic) && topic != "$SYS/broker/connection/" + client_id_ + "/state";
}

verdict connection::check_topic(std::string_view topic) {
  if (topic == permitted_topic_) return {};
  const auto to = access_->route_of(topic);
  if (to != route::service) {
    if (is_reserved_for_others(topic))
      return {reason::topic_name_invalid, "topics below $bv, $SYS and $share are reserved"};
    if (auto allowed = access_->may_publish(topic); is_failure(allowed.code)) return allowed;
  }
  permitted_topic_ = topic;
  permitted_route_ = to;
  return {};
}

void connection::on(const publish_packet& packet) {
  auto message = packet.message;
  if (packet.topic_alias > 0 && !resolve_alias(packet, message)) return;
  host_.counts().received.add();
  const auto type = message.qos == 1 ? packet_type::puback : packet_type::pubrec;
  if (message.qos == 2 && unreleased_.contains(packet.packet_id)) {
    add_response(type, packet.packet_id);
    return;
  }
  if (const auto allowed = check_topic(message.topic); is_failure(allowed.code)) {
    host_.counts().rejected.add();
    // Firmware that announces itself on a fixed topic would otherwise never stay connected.
    if (message.qos == 0 && protocol_ != version::v5)
      return host_.env().on_client_error(client_id_, peer_.address, "a message was dropped: " + allowed.detail);
    // Without a negative acknowledgement, closing is the only way to tell the client.
    if (message.qos == 0 || protocol_ != version::v5) return close(allowed.code, allowed.detail);
    auto& rejection = response_of(add_response(type, packet.packet_id));
    rejection.codes[0] = static_cast<char>(allowed.code);
    rejection.detail = allowed.detail;
    return;
  }
  if (message.qos == 0) return publish_unacknowledged(message, permitted_route_);
  if (message.qos == 2 && protocol_ == version::v5 && unreleased_.size() >= receive_max)
    return close(reason::receive_maximum_exceeded, "more than 1,024 messages are unacknowledged");
  const auto waiter = add_message_response(type, packet.packet_id, message);
  if (message.qos == 2) return publish_exactly_once(message, permitted_route_, waiter);
  if (permitted_route_ == route::both && protocol_ == version::v5) return serve_and_publish(message, waiter);
  if (permitted_route_ != route::broker) access_->handle(message, {}, await(waiter));
  if (permitted_route_ != route::service) submit_message(copy_of(message), 0, waiter);
}

/// A failure code means that no subscriber got the message. The two commits run in parallel, so only a rejection that
/// comes at once can prevent the delivery. A later one is reported by the reason string alone.
void connection::serve_and_publish(const message_view& message, const ticket& waiter) {
  const auto is_decided = std::make_shared<std::atomic<bool>>(false);
  access_->handle(message, {}, [is_decided, done = await(waiter)](verdict outcome) {
    if (is_failure(outcome.code) && !outcome.temporary && is_decided->exchange(true)) outcome.code = reason::success;
    done(std::move(outcome));
  });
  if (!is_decided->exchange(true)) submit_message(copy_of(message), 0, waiter);
}

void connection::submit_message(broker::message message, std::uint16_t packet_id, const ticket& waiter) {
  response_of(waiter).is_retained = message.retain;
  const bool is_strict = message.retain && message.qos > 0 && protocol_ == version::v5;
  submit(broker::send{std::move(message), packet_id, is_strict}, waiter);
}

ticket connection::add_message_response(packet_type type, std::uint16_t packet_id, const message_view& message) {
  const auto waiter = add_response(type, packet_id);
  unconfirmed_bytes_ += responses_.back().size_bytes = encoded_size({message}, version::v5);
  return waiter;
}

/// A message goes through the journal if it must be stored, or if it would otherwise overtake an earlier packet.
void connection::publish_unacknowledged(const message_view& message, route to) {
  const bool must_store =
      message.retain || message.payload.size() + message.properties.size() > tenant_broker::unstored_bytes_max;
  const bool is_stored = to != route::service && (must_store || has_uncommitted_packets());
  if (to != route::service && !is_stored) broker_->route_now(message, session().number, stored_through_);
  if (to == route::broker && !is_stored) return;
  // A response without a packet limits what is pending.
  const auto waiter = add_message_response(packet_type::none, 0, message);
  if (to != route::broker) access_->handle(message, {}, await(waiter));
  if (!is_stored) return;
  const auto followers = must_store ? 0 : stored_followers_ + 1;
  submit_message(copy_of(message), 0, waiter);
  stored_followers_ = followers;
}

void connection::publish_exactly_once(const message_view& message, route to, const ticket& waiter) {
  const auto packet_id = response_of(waiter).packet_id;
  unreleased_.insert(packet_id);
  if (to == route::broker) return submit_message(copy_of(message), packet_id, waiter);
  // The service acts before the identifier is stored; otherwise a crash in between would lose the message. Its key
  // makes a repetition harmless: a client repeats messages in order, so this one has the same count again.
  const auto key = to == route::both
                       ? std::string()
                       : std::to_string(session().number) + "." + std::to_string(qos2_count_ + 1) + "." +
                             to_hex(hash128(std::string(message.topic).append(1, '\0').append(message.payload)));
  in_service_ = true;
  auto stored = to == route::both ? copy_of(message) : broker::message{};
  access_->handle(message, key, await(waiter, [stored, waiter](connection& self, const verdict& outcome) {
                    self.in_service_ = outcome.temporary;
                    const bool is_rejected = is_failure(outcome.code) && self.protocol_ == version::v5;
                    if (!is_rejected && !outcome.temporary) self.record_served(stored, waiter);
                  }));
}

/// Stores the packet identifier of a QoS 2 message that its service has taken.
void connection::record_served(const broker::message& message, const ticket& waiter) {
  auto& pubrec = response_of(waiter);
  if (message.topic.empty()) {
    ++qos2_count_;
    // If the store rejects it, its count stays behind, so no later message may get a key until the result is known.
    in_service_ = pubrec.pauses_input = unreleased_.size() > unreleased_guaranteed;
  }
  submit_message(message, pubrec.packet_id, waiter);
}

void connection::on_release(std::uint16_t packet_id) {
  unreleased_.erase(packet_id);
  submit(broker::release{packet_id}, add_response(packet_type::pubcomp, packet_id));
}

}  // namespace bv::mqtt
