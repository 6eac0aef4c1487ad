// The chat read model: its definition, and the event handlers for rooms, members and profiles. keys.hpp lists the rows.

#include <bitvelocity/toolkit/accounts.hpp>
#include <bitvelocity/view.hpp>
#include <string>
#include <vector>

#include "actors/chat/chat.hpp"
#include "actors/chat/contracts/stored.hpp"
#include "actors/chat/views/keys.hpp"
#include "actors/chat/views/message_rows.hpp"
#include "actors/chat/views/queries.hpp"

namespace bv::chat {
namespace {

namespace person = identity::person;
using stored::memberships_row;
using stored::profile_row;
using stored::room_row;

/// A follower's node that is catching up can get pending posts first, so the row may already count messages.
result<void> on_created(rows& db, const happened<room::created>& fact) {
  const auto& evt = fact.event;
  if (evt.is_public) db.put(keys::directory(fact.id), stored::marker_row{});
  return db.update<room_row>(keys::room(fact.id), [&](room_row& summary) {
    summary.kind = evt.kind;
    summary.name = evt.name;
    summary.topic = evt.topic;
    summary.pair = evt.pair;
  });
}

result<void> on_described(rows& db, const happened<room::described>& fact) {
  return db.update<room_row>(keys::room(fact.id), [&](room_row& summary) {
    summary.name = fact.event.name;
    summary.topic = fact.event.topic;
  });
}

result<void> on_closed(rows& db, const happened<room::closed>& fact) {
  db.remove(keys::directory(fact.id));
  return db.update<room_row>(keys::room(fact.id), [](room_row& summary) { summary.closed = true; });
}

/// Earlier messages do not count as unread.
result<void> on_joined(rows& db, const happened<room::joined>& fact) {
  BV_TRY(db.update<room_row>(keys::room(fact.id), [](room_row& summary) { ++summary.member_count; }));
  BV_ASSIGN(const auto cursor, cursor_at_end(db, fact.id));
  db.put(keys::member(fact.id, fact.event.user), stored::member_row{fact.event.role, cursor.stamp, cursor.number});
  return db.update<memberships_row>(keys::memberships(fact.event.user),
                                    [&](memberships_row& memberships) { memberships.rooms.emplace_back(fact.id); });
}

result<void> on_left(rows& db, const happened<room::left>& fact) {
  db.remove(keys::member(fact.id, fact.event.user));
  BV_TRY(db.update<room_row>(keys::room(fact.id), [](room_row& summary) { --summary.member_count; }));
  return db.update<memberships_row>(keys::memberships(fact.event.user),
                                    [&](memberships_row& memberships) { std::erase(memberships.rooms, fact.id); });
}

result<void> on_role_changed(rows& db, const happened<room::role_changed>& fact) {
  return db.update<stored::member_row>(keys::member(fact.id, fact.event.user),
                                       [&](stored::member_row& member) { member.role = fact.event.role; });
}

result<void> on_banned(rows& db, const happened<room::banned>& fact) {
  db.put(keys::ban(fact.id, fact.event.user), stored::marker_row{});
  return {};
}

result<void> on_unbanned(rows& db, const happened<room::unbanned>& fact) {
  db.remove(keys::ban(fact.id, fact.event.user));
  return {};
}

result<void> on_name_set(rows& db, const happened<user::name_set>& fact) {
  return db.update<profile_row>(keys::profile(fact.id), [&](profile_row& profile) { profile.name = fact.event.name; });
}

result<void> on_receipts_set(rows& db, const happened<user::receipts_set>& fact) {
  return db.update<profile_row>(keys::profile(fact.id),
                                [&](profile_row& profile) { profile.hides_receipts = fact.event.hidden; });
}

result<void> on_enrolled(rows& db, const happened<person::enrolled>& fact) {
  db.put(keys::email(fact.id), stored::email_row{fact.event.email});
  return {};
}

result<void> on_erased(rows& db, const happened<person::erased>& fact) {
  db.remove(keys::email(fact.id));
  db.put(keys::profile(fact.id), profile_row{.erased = true});
  return {};
}

}  // namespace

domain_view make_chat_view() {
  return view(std::string(view_name), revision{2})
      .mergeable()
      .on<room::contract>(on_created)
      .on<room::contract>(on_described)
      .on<room::contract>(on_closed)
      .on<room::contract>(on_joined)
      .on<room::contract>(on_left)
      .on<room::contract>(on_role_changed)
      .on<room::contract>(on_banned)
      .on<room::contract>(on_unbanned)
      .on<room::contract>(on_posted)
      .on<room::contract>(on_edited)
      .on<room::contract>(on_deleted)
      .on<room::contract>(on_reacted)
      .on<user::contract>(on_name_set)
      .on<user::contract>(on_receipts_set)
      .on<user::contract>(on_room_read)
      .on<user::contract>(on_all_read)
      .on<person::contract>(on_enrolled)
      .on<person::contract>(on_erased)
      .query<queries::list_messages>()
      .query<queries::get_message>()
      .query<queries::search_messages>()
      .query<queries::list_my_rooms>()
      .query<queries::list_public_rooms>()
      .query<queries::list_members>()
      .query<queries::list_bans>()
      .query<queries::find_users>()
      .query<queries::get_presence>();
}

}  // namespace bv::chat
