#pragma once

#include <algorithm>
#include <charconv>
#include <string_view>
#include <vector>

#include "protocols/connector/domain/contracts/connector.hpp"
#include "runtime/log/projection.hpp"

namespace bv::connectors::connector {

/// The value of `tenant` that selects all tenants.
inline constexpr std::string_view all_tenants = "*";

/// Defined with the rules. The list of connectors uses it too.
void evolve(state& current, const event& change);

/// The shard and offset in an event ID such as "3-1041".
inline runtime::event_position position_of(std::string_view event_id) {
  runtime::event_position position{storage::shard_id{0}, storage::event_offset{1}};
  const auto* const end = event_id.data() + event_id.size();
  const auto shard = std::from_chars(event_id.data(), event_id.data() + event_id.size(), position.shard.value);
  if (shard.ptr != end) std::from_chars(shard.ptr + 1, end, position.offset.value);
  return position;
}

/// Moves the cursor before that event, unless it is there already.
inline void move_before(runtime::log_cursor& cursor, const runtime::event_position& position) {
  if (position.shard.value >= cursor.offsets.size() || position.offset.value == 0) return;
  auto& offset = cursor.offsets[position.shard.value];
  offset.value = std::min(offset.value, position.offset.value - 1);
}

/// The events that an outgoing connector sends.
inline runtime::event_selection selection_of(const declaration& declared) {
  runtime::event_selection selection{.tenant = declared.tenant == all_tenants ? "" : declared.tenant};
  selection.interests.reserve(declared.subscriptions.size());
  for (const auto& subscribed : declared.subscriptions)
    selection.interests.push_back({subscribed.type, subscribed.ordinals});
  return selection;
}

}  // namespace bv::connectors::connector
