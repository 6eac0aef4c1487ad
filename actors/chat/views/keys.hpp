// The keys of the chat read model, and the ID of a direct room. Rules use them too.
#pragma once

#include <algorithm>
#include <bitvelocity/rows.hpp>
#include <bitvelocity/text.hpp>
#include <cstddef>
#include <string>
#include <string_view>

namespace bv::chat {

inline constexpr std::string_view view_name = "bv_chat";
inline constexpr std::string_view direct_room_prefix = "dm-";

/// The ID is a digest of the pair, so two users have exactly one direct room, and nobody else can create it.
inline std::string direct_room_id(std::string_view first, std::string_view second) {
  constexpr std::size_t digits = 32;
  const auto pair = join_key({std::min(first, second), std::max(first, second)});
  return std::string(direct_room_prefix) + digest(pair).substr(0, digits);
}

/// An empty last argument gives the prefix of a list.
namespace keys {

/// A room_row.
inline std::string room(std::string_view room_id) { return join_key({"r", room_id}); }
/// A marker_row for each public room that is open.
inline std::string directory(std::string_view room_id) { return join_key({"d", room_id}); }
/// A member_row.
inline std::string member(std::string_view room_id, std::string_view user) { return join_key({"m", room_id, user}); }
/// A marker_row for each ban.
inline std::string ban(std::string_view room_id, std::string_view user) { return join_key({"b", room_id, user}); }
/// A message_row. Adjacent messages have adjacent keys, so a page costs the same in a history of any length.
inline std::string history(std::string_view room_id, std::string_view stamp) { return join_key({"h", room_id, stamp}); }
/// A message_row with only the stamp and the author: the index by message ID.
inline std::string message(std::string_view room_id, std::string_view id) { return join_key({"i", room_id, id}); }
/// A profile_row.
inline std::string profile(std::string_view user) { return join_key({"p", user}); }
/// A memberships_row.
inline std::string memberships(std::string_view user) { return join_key({"u", user}); }
/// An email_row, for notifications. No query returns it.
inline std::string email(std::string_view user) { return join_key({"e", user}); }

}  // namespace keys
}  // namespace bv::chat
