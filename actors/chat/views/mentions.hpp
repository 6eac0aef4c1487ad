// An entry of a member's `unread_mentions` is the stamp of the message. If a client has posted one message in both
// regions, the message moves to the earlier stamp, but only the copy that arrived first may cause a notification. The
// entry is then "POSITION/FIRST".
#pragma once

#include <string_view>

namespace bv::chat {

/// The stamp at which the history shows the message.
inline std::string_view mention_position(std::string_view entry) { return entry.substr(0, entry.find('/')); }
/// The stamp under which the user is notified.
inline std::string_view mention_first_stamp(std::string_view entry) { return entry.substr(entry.rfind('/') + 1); }

}  // namespace bv::chat
