// The chat read model: its definition, and the event handlers for rooms and profiles. keys.hpp lists the rows.

#include <algorithm>
#include <bitvelocity/toolkit/accounts.hpp>
#include <bitvelocity/view.hpp>
#include <string>
#include <vector>

#include "actors/chat/chat.hpp"
#include "actors/chat/contracts/stored.hpp"
#include "actors/chat/views/changes.hpp"
#include "actors/chat/views/keys.hpp"
#include "actors/chat/views/member_rows.hpp"
#include "actors/chat/views/message_rows.hpp"
#include "actors/chat/views/queries.hpp"
#include "actors/chat/views/reactions.hpp"
#include "actors/chat/views/reports.hpp"

namespace bv::chat {
namespace {

namespace person = identity::person;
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
  return change_row<room_row>(db, fact, keys::room(fact.id), [&](room_row& summary) {
    summary.name = fact.event.name;
    summary.topic = fact.event.topic;
  });
}

result<void> on_closed(rows& db, const happened<room::closed>& fact) {
  db.remove(keys::directory(fact.id));
  return change_row<room_row>(db, fact, keys::room(fact.id), [](room_row& summary) { summary.closed = true; });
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
  return change_row<profile_row>(db, fact, keys::profile(fact.id),
                                 [&](profile_row& profile) { profile.name = fact.event.name; });
}

result<void> on_receipts_set(rows& db, const happened<user::receipts_set>& fact) {
  return db.update<profile_row>(keys::profile(fact.id),
                                [&](profile_row& profile) { profile.hides_receipts = fact.event.hidden; });
}

result<void> on_user_timeout_set(rows& db, const happened<user::timeout_set>& fact) {
  BV_TRY(db.update<stored::timeout_row>(keys::latest_staff_timeout(), [&](stored::timeout_row& latest) {
    latest.until = std::max(latest.until, fact.event.until);
  }));
  return db.update<profile_row>(keys::profile(fact.id),
                                [&](profile_row& profile) { profile.timed_out_until = fact.event.until; });
}

template <class Event>
result<void> on_email(rows& db, const happened<Event>& fact) {
  db.put(keys::email(fact.id), stored::email_row{fact.event.email});
  return {};
}

result<void> on_erased(rows& db, const happened<person::erased>& fact) {
  db.remove(keys::email(fact.id));
  return change_row<profile_row>(db, fact, keys::profile(fact.id),
                                 [](profile_row& profile) { profile = {.erased = true}; });
}

}  // namespace

domain_view make_chat_view() {
  return view(std::string(view_name), revision{view_revision})
      .mergeable()
      .on<room::contract>(on_created)
      .on<room::contract>(on_described)
      .on<room::contract>(on_closed)
      .on<room::contract>(on_joined)
      .on<room::contract>(on_left)
      .on<room::contract>(on_role_changed)
      .on<room::contract>(on_invitation_accepted)
      .on<room::contract>(on_timeout_set)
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
      .on<user::contract>(on_room_mute_set)
      .on<user::contract>(on_user_timeout_set)
      .on<report::contract>(on_report_submitted)
      .on<report::contract>(on_report_closed)
      .on<person::contract>(on_email<person::enrolled>)
      .on<person::contract>(on_email<person::email_changed>)
      .on<person::contract>(on_erased)
      .query<queries::list_messages>()
      .query<queries::get_message>()
      .query<queries::search_messages>()
      .query<queries::list_my_rooms>()
      .query<queries::list_public_rooms>()
      .query<queries::list_members>()
      .query<queries::list_bans>()
      .query<queries::find_users>()
      .query<queries::get_presence>()
      .query<queries::list_reports>()
      .query<queries::get_report_picture>();
}

}  // namespace bv::chat
