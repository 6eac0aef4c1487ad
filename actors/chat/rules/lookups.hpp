// What decisions need to know but no entity's state holds. The read model can lag, so a row may be missing or outdated.
// If a command is rejected after a lookup, the runtime lets the read model catch up and evaluates it again. If it is
// accepted, the read model resolves any conflict (views/message_rows.cpp).
#pragma once

#include <bitvelocity/aggregate.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/chat/contracts/stored.hpp"
#include "actors/chat/views/keys.hpp"

namespace bv::chat {

inline std::optional<stored::message_row> lookup_message(const context& ctx, std::string_view room_id,
                                                         std::string_view message_id) {
  const auto index = lookup<stored::message_row>(ctx, view_name, keys::message(room_id, message_id));
  return index ? lookup<stored::message_row>(ctx, view_name, keys::history(room_id, index->stamp)) : std::nullopt;
}

inline stored::room_row lookup_room(const context& ctx, std::string_view room_id) {
  return lookup<stored::room_row>(ctx, view_name, keys::room(room_id)).value_or(stored::room_row{});
}

inline std::vector<std::string> lookup_rooms_of(const context& ctx, std::string_view user) {
  const auto memberships = lookup<stored::memberships_row>(ctx, view_name, keys::memberships(user));
  return memberships ? memberships->rooms : std::vector<std::string>{};
}

}  // namespace bv::chat
