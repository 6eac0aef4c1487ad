// The keys of the chat read model, and the ID of a direct room. Rules use them too.
#pragma once

#include <algorithm>
#include <bitvelocity/rows.hpp>
#include <bitvelocity/text.hpp>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace bv::chat {

inline constexpr std::string_view view_name = "bv_chat", pictures_view_name = "bv_chat_pictures";
inline constexpr std::uint32_t view_revision = 3;
inline constexpr std::string_view direct_room_prefix = "dm-";

/// The ID is a digest of the pair, so two users have exactly one direct room, and nobody else can create it.
inline std::string direct_room_id(std::string_view first, std::string_view second) {
  constexpr std::size_t digits = 32;
  const auto pair = join_key({std::min(first, second), std::max(first, second)});
  return std::string(direct_room_prefix) + digest(pair).substr(0, digits);
}

inline bool is_direct_room_id(std::string_view room_id) { return room_id.starts_with(direct_room_prefix); }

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
/// An author_row for each room in which the user has posted.
inline std::string author(std::string_view room_id, std::string_view user) { return join_key({"a", room_id, user}); }
/// A timeout_row: the user's latest timeout in the room.
inline std::string timeout(std::string_view room_id, std::string_view user) { return join_key({"t", room_id, user}); }
/// A reactions_row: the user's reactions that are not in the message's row.
inline std::string more_reactions(std::string_view room_id, std::string_view message_id, std::string_view user) {
  return join_key({"x", room_id, message_id, user});
}
/// A timeout_row: no timeout by staff ends later. It usually saves a post the read of its author's profile.
inline std::string latest_staff_timeout() { return "s"; }
/// The counter_row that numbers the changes.
inline std::string change_counter() { return "c"; }
/// The prefix of the open reports.
inline std::string reports() { return join_key({"q", ""}); }
/// A report_row. `time` is sortable.
inline std::string report(std::string_view time, std::string_view id) { return join_key({"q", time, id}); }
/// A report_index_row.
inline std::string report_index(std::string_view id) { return join_key({"j", id}); }
/// A picture_row for each open report of a message with a picture.
inline std::string report_picture(std::string_view id) { return join_key({"k", id}); }
/// A picture_row, in the read model of pictures.
inline std::string picture(std::string_view room_id, std::string_view id) { return join_key({room_id, id}); }
/// An open_reports_row.
inline std::string open_reports(std::string_view reporter) { return join_key({"o", reporter}); }

}  // namespace keys
}  // namespace bv::chat
