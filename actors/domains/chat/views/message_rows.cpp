// Messages and read cursors.
//
// A message's row does not depend on the order of its events: the earliest post of an ID gives the position, the latest
// edit the text, each user's latest reaction counts, and deletion wins. That resolves commands which were accepted on
// an outdated row, and allows merging the events of several regions (ADR 0034).
//
// Messages are numbered, so an unread count is the room's count minus the number at the member's cursor. A post writes
// four rows and one for each mention, however many members the room has.

#include "actors/domains/chat/views/message_rows.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <cstddef>
#include <cstdint>
#include <tuple>

#include "actors/domains/chat/contracts/stored.hpp"
#include "actors/domains/chat/views/keys.hpp"

namespace bv::chat {
namespace {

using stored::member_row;
using stored::message_row;

constexpr std::size_t unread_mentions_max = 100;

/// A change that arrives before its post waits in the index row, without a stamp.
result<message_row> load_message(const rows& db, std::string_view room_id, const std::string& message_id) {
  BV_ASSIGN(auto index, db.get<message_row>(keys::message(room_id, message_id)));
  if (!index.stamp.empty()) return db.get<message_row>(keys::history(room_id, index.stamp));
  index.id = message_id;
  return index;
}

void store_message(rows& db, std::string_view room_id, message_row message) {
  if (message.deleted && !(mutated("chat-edit-outlasts-deletion") && !message.edit_stamp.empty()))
    message = {
        .id = message.id, .stamp = message.stamp, .number = message.number, .author = message.author, .deleted = true};
  db.put(message.stamp.empty() ? keys::message(room_id, message.id) : keys::history(room_id, message.stamp), message);
}

/// No effect if the user is not a member.
template <class Change>
result<void> update_member(rows& db, std::string_view room_id, std::string_view user_id, Change change) {
  const auto key = keys::member(room_id, user_id);
  BV_ASSIGN(const auto before, db.find<member_row>(key));
  if (!before) return {};
  auto member = *before;
  change(member);
  if (member != *before) db.put(key, member);
  return {};
}

result<void> advance_cursor(rows& db, std::string_view room_id, std::string_view user_id, const std::string& stamp,
                            std::uint64_t number) {
  return update_member(db, room_id, user_id, [&](member_row& member) {
    member.read_up_to = std::max(member.read_up_to, stamp);
    member.read_count = std::max(member.read_count, number);
    std::erase_if(member.unread_mentions, [&](const std::string& mention) { return mention <= stamp; });
  });
}

/// Counts a new message in its room, and returns its number. Its author has read everything up to it.
result<std::uint64_t> count_message(rows& db, std::string_view room_id, const room::posted& post) {
  BV_ASSIGN(auto summary, db.get<stored::room_row>(keys::room(room_id)));
  ++summary.message_count;
  if (post.stamp > summary.last_stamp) {
    summary.last_stamp = post.stamp;
    summary.last_message_id = post.message_id;
  }
  db.put(keys::room(room_id), summary);
  BV_TRY(advance_cursor(db, room_id, post.author, post.stamp, summary.message_count));
  return summary.message_count;
}

result<void> count_mentions(rows& db, std::string_view room_id, const room::posted& post) {
  const auto add_mention = [&](member_row& member) {
    auto& mentions = member.unread_mentions;
    if (mentions.size() == unread_mentions_max) mentions.erase(mentions.begin());
    mentions.push_back(post.stamp);
  };
  for (const auto& user_id : post.mentions) BV_TRY(update_member(db, room_id, user_id, add_mention));
  return {};
}

}  // namespace

result<void> on_posted(rows& db, const happened<room::posted>& fact) {
  const auto& post = fact.event;
  BV_ASSIGN(auto message, load_message(db, fact.id, post.message_id));
  if (message.stamp.empty()) {
    BV_ASSIGN(message.number, count_message(db, fact.id, post));
    if (!message.deleted) BV_TRY(count_mentions(db, fact.id, post));
  } else {  // a client has repeated its post in another region
    if (message.stamp <= post.stamp) return {};
    db.remove(keys::history(fact.id, message.stamp));
  }
  message.stamp = post.stamp;
  message.author = post.author;
  if (message.edit_stamp.empty()) message.text = post.text;
  message.reply_to = post.reply_to;
  message.mentions = post.mentions;
  message.has_picture = post.picture.has_value();
  message.picture = post.picture.value_or(room::picture_info{});
  db.put(keys::message(fact.id, post.message_id), message_row{.stamp = post.stamp, .author = post.author});
  store_message(db, fact.id, std::move(message));
  return {};
}

result<void> on_edited(rows& db, const happened<room::edited>& fact) {
  BV_ASSIGN(auto message, load_message(db, fact.id, fact.event.message_id));
  if (fact.event.stamp < message.edit_stamp) return {};
  message.text = fact.event.text;
  message.edit_stamp = fact.event.stamp;
  store_message(db, fact.id, std::move(message));
  return {};
}

result<void> on_deleted(rows& db, const happened<room::message_deleted>& fact) {
  BV_ASSIGN(auto message, load_message(db, fact.id, fact.event.message_id));
  const auto remove_mention = [&](member_row& member) { std::erase(member.unread_mentions, message.stamp); };
  if (!mutated("chat-deleted-mention-stays-unread"))
    for (const auto& user_id : message.mentions) BV_TRY(update_member(db, fact.id, user_id, remove_mention));
  message.deleted = true;
  store_message(db, fact.id, std::move(message));
  return {};
}

result<void> on_reacted(rows& db, const happened<room::reacted>& fact) {
  BV_ASSIGN(auto message, load_message(db, fact.id, fact.event.message_id));
  const stored::reaction_row change{fact.event.emoji, fact.event.user, fact.event.stamp, fact.event.withdrawn};
  const auto sort_key = [](const stored::reaction_row& row) { return std::tie(row.emoji, row.user); };
  const auto position = std::ranges::lower_bound(message.reactions, sort_key(change), {}, sort_key);
  if (position == message.reactions.end() || sort_key(*position) != sort_key(change))
    message.reactions.insert(position, change);
  else if (position->stamp < change.stamp)
    *position = change;
  store_message(db, fact.id, std::move(message));
  return {};
}

result<void> on_room_read(rows& db, const happened<user::room_read>& fact) {
  BV_ASSIGN(const auto message, load_message(db, fact.event.room, fact.event.message_id));
  return advance_cursor(db, fact.event.room, fact.id, fact.event.up_to, message.number);
}

/// The read model applies events in causal order, so it has every message that the user can have seen.
result<void> on_all_read(rows& db, const happened<user::all_read>& fact) {
  BV_ASSIGN(const auto memberships, db.get<stored::memberships_row>(keys::memberships(fact.id)));
  for (const auto& room_id : memberships.rooms) {
    BV_ASSIGN(const auto summary, db.get<stored::room_row>(keys::room(room_id)));
    BV_TRY(advance_cursor(db, room_id, fact.id, summary.last_stamp, summary.message_count));
  }
  return {};
}

}  // namespace bv::chat
