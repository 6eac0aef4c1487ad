#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sim/observe/observation.hpp"

namespace bv::sim {

/// Calls `each` with every event of the record, decoded. False if one can't be read; those before it were seen.
template <class Contract, class Each>
bool for_each_event(const observed_record& record, Each&& each) {
  for (const auto& happened : record.events) {
    typename Contract::event_type event;
    if (!Contract::decode(happened.payload, event)) return false;
    each(std::as_const(event));
  }
  return true;
}

/// The order in which read models apply the records.
inline std::vector<const observed_record*> in_causal_order(const std::vector<observed_record>& records) {
  std::vector<const observed_record*> ordered;
  ordered.reserve(records.size());
  for (const auto& record : records) ordered.push_back(&record);
  std::ranges::stable_sort(ordered, {}, [](const auto* record) { return std::pair(record->stamp, record->shard); });
  return ordered;
}

/// Visits a variant with one lambda for each alternative that matters, and one for the rest.
template <class... Cases>
struct cases : Cases... {
  using Cases::operator()...;
};

inline std::string node_name(std::uint16_t node) { return "n" + std::to_string(node + 1); }

/// "n1 inventory/MUG-1 at version 7".
inline std::string place_of(const observed_record& record) {
  return node_name(record.node) + " " + std::string(record.entity.type_and_id()) + " at version " +
         std::to_string(record.version);
}

/// Keys and values may be any bytes; people read the letters.
inline std::string printable(bytes_view from) {
  constexpr std::size_t shown_max = 80;
  std::string text;
  for (const char one : from.substr(0, shown_max)) text += one >= ' ' && one <= '~' ? one : '.';
  return from.size() > shown_max ? text + "..." : text;
}

/// An entity of one of the systems that a run has.
using node_entity = std::pair<std::uint16_t, std::string>;
inline node_entity entity_of(const observed_record& record) { return {record.node, record.entity.text()}; }

}  // namespace bv::sim
