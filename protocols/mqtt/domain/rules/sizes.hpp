// Upper bounds of encoded sizes. They limit the broker's state and its batches.
#pragma once

#include <cstddef>

#include "protocols/mqtt/domain/contracts/broker.hpp"

namespace bv::mqtt {

/// A partition's state is replicated in one frame of at most 32 MiB. Deliveries, and the reserve for sessions that exist
/// or end with their connection, may exceed this limit by three eighths.
inline constexpr std::uint32_t state_bytes_limit = 20U << 20U;
/// What a principal with permission for only its own topics may store, so that it cannot fill the state for all.
inline constexpr std::uint32_t quota_bytes_limit = 128U << 10U;
inline constexpr std::uint32_t default_queue_bytes = 64U << 20U, default_queue_age_s = 7 * 24 * 3600;

/// By this much, deliveries may exceed the limit of the state before each session gets only one at a time.
inline std::size_t delivery_allowance(std::size_t state_bytes_max) { return state_bytes_max / 4; }

inline std::size_t size_bytes(const broker::message& message) {
  return 136 + message.topic.size() + message.payload.size() + message.properties.size();
}
inline std::size_t size_bytes(const broker::sequenced& retained) {
  return size_bytes(retained.message) + retained.quota.size();
}
inline std::size_t size_bytes(const std::optional<broker::will>& will) { return will ? size_bytes(will->message) : 0; }

inline std::size_t size_bytes(const broker::subscription& subscription) {
  return 96 + subscription.filter.size() + subscription.retained_after.size() + subscription.position.size();
}

inline std::size_t size_bytes(const broker::delivery& delivery) {
  return 64 + 4 * delivery.identifiers.size() + delivery.group.size() + delivery.retained_topic.size();
}

/// Of a session without its lists and its will.
inline std::size_t session_bytes(std::string_view client_id, std::string_view principal) {
  return 288 + client_id.size() + 2 * principal.size();
}

/// Without its deliveries.
inline std::size_t size_bytes(const broker::session& session) {
  auto size =
      session_bytes(session.client_id, session.principal) + size_bytes(session.will) + 2 * session.unreleased.size();
  for (const auto& subscription : session.subscriptions) size += size_bytes(subscription);
  return size;
}

inline std::size_t size_bytes(const broker::entry& entry) {
  return 16 + size_bytes(entry.message) + size_bytes(entry.delivery);
}

}  // namespace bv::mqtt
