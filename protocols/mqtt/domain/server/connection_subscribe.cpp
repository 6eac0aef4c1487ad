// SUBSCRIBE and UNSUBSCRIBE (MQTT 5, sections 3.8 to 3.11).
#include <algorithm>

#include "protocols/mqtt/domain/server/server.hpp"

namespace bv::mqtt {
namespace {

/// A subscriber may name where a stream starts, with the user property `after`. It is journaled once per filter.
constexpr std::size_t position_bytes_max = 4096, positioned_filters_max = 16;
constexpr std::size_t filters_per_packet_max = 10'000;

}  // namespace

verdict connection::check_filter(std::string_view filter) const {
  if (!is_valid_filter(filter)) return {reason::topic_filter_invalid, std::string(filter_rule)};
  if (is_shared(filter) && access_->source_of(unshared(filter)) == route::service)
    return {reason::shared_subscriptions_unsupported, "a subscription to this topic cannot be shared"};
  return access_->may_subscribe(unshared(filter));
}

bool connection::needs_companion(const subscribe_packet& packet) const {
  return !companion_ && partition() != main_partition &&
         std::ranges::any_of(packet.filters, is_shared, &filter_request::filter);
}

subscriber& connection::holder_of(std::string_view filter) const {
  return companion_ && is_shared(filter) ? *companion_ : *subscriber_;
}

/// Before version 5, a filter that the standard forbids closes the connection (MQTT-4.8.0-1).
template <class Filters, class Projection>
bool connection::check_syntax(const Filters& filters, Projection filter_of) {
  if (filters.size() > filters_per_packet_max)
    close(reason::quota_exceeded, "a packet has at most 10,000 topic filters");
  else if (protocol_ != version::v5 && !std::ranges::all_of(filters, is_well_formed_filter, filter_of))
    close(reason::topic_filter_invalid, filter_rule);
  return !closed();
}

void connection::on(const subscribe_packet& packet) {
  if (!check_syntax(packet.filters, &filter_request::filter)) return;
  auto waiter = add_response(packet_type::suback, packet.packet_id);
  auto& suback = response_of(waiter);
  suback.codes.assign(packet.filters.size(), '\0');
  const auto position = find_user_property(packet.user_properties, "after").substr(0, position_bytes_max);
  suback.names_position = !position.empty();
  std::size_t positioned_filters = 0;
  for (const auto& request : packet.filters) {
    auto allowed = check_filter(request.filter);
    const bool positioned = !is_failure(allowed.code) && !position.empty() && access_->is_stream(request.filter);
    if (positioned && ++positioned_filters > positioned_filters_max)
      allowed = {reason::quota_exceeded, "a SUBSCRIBE with the user property after has at most 16 event filters"};
    if (is_failure(allowed.code)) {
      suback.codes[waiter.slot] = static_cast<char>(allowed.code);
      if (suback.detail.empty()) suback.detail = allowed.detail;
    } else {
      const bool served = !is_shared(request.filter) && access_->source_of(request.filter) == route::service;
      broker::subscription subscription{.filter = std::string(request.filter),
                                        .qos = served ? std::min<std::uint8_t>(request.qos, 1) : request.qos,
                                        .no_local = request.no_local || (is_bridge_ && !is_shared(request.filter)),
                                        .retain_as_published = request.retain_as_published || is_bridge_,
                                        .identifier = packet.subscription_id,
                                        .served = served,
                                        .position = std::string(positioned ? position : "")};
      submit(holder_of(request.filter),
             broker::add_subscription{std::move(subscription), static_cast<std::uint8_t>(request.retained)}, waiter);
    }
    ++waiter.slot;
  }
}

void connection::on(const unsubscribe_packet& packet) {
  if (!check_syntax(packet.filters, std::identity{})) return;
  auto waiter = add_response(packet_type::unsuback, packet.packet_id);
  response_of(waiter).codes.assign(packet.filters.size(), '\0');
  for (const auto filter : packet.filters) {
    if (is_valid_filter(filter))
      submit(holder_of(filter), broker::remove_subscription{std::string(filter)}, waiter);
    else
      response_of(waiter).codes[waiter.slot] = static_cast<char>(reason::topic_filter_invalid);
    ++waiter.slot;
  }
}

void connection::on_subscribed(const broker::subscription& subscription) { last_subscribed_ = &subscription; }

/// QoS 0 messages are routed by each node's copy of the subscriptions, so the SUBACK waits until the others have it.
void connection::start(const broker::subscription& subscription, const ticket& waiter) {
  if (subscription.retained_through != 0) start_scan(subscription, waiter);
  if (waiter.connection != 0 && !subscription.served && broker_->has_peers()) broker_->confirm(await(waiter));
  start_service(subscription, waiter);
}

void connection::on_unsubscribed(const broker::subscription& subscription) {
  scans_.erase(subscription.filter);
  access_->stop(subscription.filter);
  wake();
}

void connection::start_service(const broker::subscription& subscription, const ticket& waiter) {
  if (is_shared(subscription.filter) || access_->source_of(subscription.filter) == route::broker) return;
  const bool resumed = waiter.connection == 0;
  const auto pending = resumed ? add_response(packet_type::none, 0) : waiter;
  auto on_started = [filter = subscription.filter, resumed, pending](connection& self, const verdict& outcome) {
    if (!outcome.position.empty()) self.submit(broker::advance{filter, 0, outcome.position}, pending);
    if (!is_failure(outcome.code)) return;
    if (!resumed) return self.submit(broker::remove_subscription{filter});
    const auto detail = filter + ": " + outcome.detail;
    outcome.temporary ? self.close(outcome.code, detail) : self.discard_session(outcome.code, detail);
  };
  const bool repositioned = response_of(pending).names_position;
  access_->start(subscription, repositioned, await(pending, std::move(on_started)));
}

}  // namespace bv::mqtt
