// A tenant's broker has 1 to 64 partitions, each an entity. A session belongs to one by its client ID. The first
// partition, `main`, also has the retained messages, the shared subscriptions and the number of partitions.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/hash.hpp"
#include "protocols/mqtt/domain/contracts/broker.hpp"

namespace bv::mqtt {

inline constexpr std::string_view broker_type = "bv_broker", broker_id = "main";
inline constexpr std::uint16_t main_partition = 0, partitions_max = 64;

/// A partition numbers its messages, sessions and epochs from here on, so each such number is unique in its tenant.
/// JavaScript can represent all of them.
constexpr std::uint64_t first_number_of(std::uint16_t partition) { return std::uint64_t{partition} << 47U; }
constexpr std::uint16_t partition_of(std::uint64_t number) { return static_cast<std::uint16_t>(number >> 47U); }

/// The ID of a partition's entity.
inline std::string partition_id(std::uint16_t partition) {
  return partition == main_partition ? std::string(broker_id) : std::to_string(partition);
}

inline std::optional<std::uint16_t> partition_with_id(std::string_view id) {
  std::uint16_t partition = main_partition;
  std::from_chars(id.data(), id.data() + id.size(), partition);
  return partition < partitions_max && partition_id(partition) == id ? std::optional(partition) : std::nullopt;
}

/// The partitions that can have a client's session, in the order in which a node must try them. The last one gets a
/// new session.
inline std::vector<std::uint16_t> homes_of(std::string_view client_id, const std::vector<std::uint16_t>& earlier_counts,
                                           std::uint16_t count) {
  const auto hash = hash64(client_id);
  std::vector<std::uint16_t> homes;
  homes.reserve(earlier_counts.size() + 1);
  for (const auto earlier : earlier_counts) homes.push_back(static_cast<std::uint16_t>(hash % earlier));
  homes.push_back(static_cast<std::uint16_t>(hash % count));
  homes.erase(std::unique(homes.begin(), homes.end()), homes.end());
  return homes;
}

template <class Event>
std::uint16_t ordinal_of() {
  return static_cast<std::uint16_t>(broker::event(Event{}).index());
}

}  // namespace bv::mqtt
