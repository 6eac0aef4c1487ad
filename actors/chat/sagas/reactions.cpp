// The reactions that connect rooms, users and notifications:
//
//   room.mentioned → user.noteMention → two minutes, still unread → user.mentionMissed → letter.compose
//   person.erased  → user.leaveAllRooms → user.roomsAbandoned → room.removeErased

#include <bitvelocity/rows.hpp>
#include <bitvelocity/saga.hpp>
#include <bitvelocity/text.hpp>
#include <bitvelocity/toolkit/accounts.hpp>
#include <bitvelocity/toolkit/letters.hpp>
#include <string>
#include <vector>

#include "actors/chat/chat.hpp"
#include "actors/chat/contracts/room.hpp"
#include "actors/chat/contracts/user.hpp"

namespace bv::chat {
namespace {

std::vector<call> note_mentions(const happened<room::mentioned>& fact) {
  std::vector<call> calls;
  calls.reserve(fact.event.users.size());
  for (const auto& user_id : fact.event.users)
    calls.push_back(to<user::contract>(user_id, user::note_mention{std::string(fact.id), fact.event.stamp}));
  return calls;
}

/// It does not quote the message, which may be deleted or erased later.
notifications::content mention_content(const user::mention_missed& mention) {
  using notifications::block_kind;
  const auto subject = "You were mentioned in " + (mention.room_name.empty() ? "a direct message" : mention.room_name);
  const std::string summary = "A chat message that mentions you is still unread.";
  return {.language = "en",
          .subject = subject,
          .summary = summary,
          .link = "/chat/rooms/" + mention.room,
          .blocks = {{.kind = block_kind::title, .text = subject},
                     {.kind = block_kind::paragraph, .text = summary},
                     {.kind = block_kind::button, .text = "Open the chat"}}};
}

/// The notification's ID is derived from the mention, so there is at most one.
call notify_user(const happened<user::mention_missed>& fact) {
  namespace letter = notifications::letter;
  const auto& mention = fact.event;
  return to<letter::contract>(digest(join_key({"mention", fact.id, mention.room, mention.stamp})),
                              letter::compose{.recipient = std::string(fact.id),
                                              .email = mention.email,
                                              .topic = notifications::topic::mentions,
                                              .about = "bv_room/" + mention.room,
                                              .content = mention_content(mention),
                                              .link_base = letter::link_base::origin});
}

call leave_rooms(const happened<identity::person::erased>& fact) {
  return to<user::contract>(std::string(fact.id), user::leave_all_rooms{});
}

std::vector<call> remove_from_rooms(const happened<user::rooms_abandoned>& fact) {
  std::vector<call> calls;
  calls.reserve(fact.event.rooms.size());
  for (const auto& room_id : fact.event.rooms)
    calls.push_back(to<room::contract>(room_id, room::remove_erased{std::string(fact.id)}));
  return calls;
}

}  // namespace

std::vector<reaction> make_reactions() {
  return {react_to<room::contract, room::mentioned>("note-mentions", note_mentions),
          react_to<user::contract, user::mention_missed>("notify-user", notify_user),
          react_to<identity::person::contract, identity::person::erased>("leave-rooms", leave_rooms),
          react_to<user::contract, user::rooms_abandoned>("remove-from-rooms", remove_from_rooms)};
}

}  // namespace bv::chat
