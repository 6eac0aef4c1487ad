// A user's profile, read cursors and mention notifications. The cursors are events here and rows in the read model.

#include "actors/chat/contracts/user.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/stamp.hpp>
#include <chrono>
#include <cstddef>
#include <set>

#include "actors/chat/rules/lookups.hpp"
#include "actors/chat/views/mentions.hpp"
#include "actors/chat_aggregates.hpp"

namespace bv::chat::user {
namespace {

using events = std::vector<event>;

/// How long a mention must stay unread before the user is notified.
constexpr duration mention_delay = std::chrono::minutes{2};
constexpr std::size_t pending_mentions_max = 100;
/// Anyone can create rooms and mention a user there, so the limit is per recipient.
constexpr std::size_t notifications_per_hour_max = 5;

bool is_within_an_hour(const sent_notification& sent, timestamp now) { return now < sent.at + std::chrono::hours{1}; }

std::optional<stored::member_row> membership(const context& ctx, const std::string& room_id) {
  return lookup<stored::member_row>(ctx, view_name, keys::member(room_id, ctx.self.id()));
}

/// False also if the message was deleted or the user has left the room.
bool is_unread(const context& ctx, const pending_mention& mention) {
  const auto member = membership(ctx, mention.room);
  return member && std::ranges::count(member->unread_mentions, mention.stamp, mention_first_stamp) > 0;
}

mention_missed missed(const context& ctx, const pending_mention& mention) {
  const auto address = lookup<stored::email_row>(ctx, view_name, keys::email(ctx.self.id()));
  return {mention.room, mention.stamp, lookup_room(ctx, mention.room).name, address ? address->email : "", ctx.now};
}

void remove_pending(state& current, const std::string& room_id, const std::string& stamp) {
  std::erase_if(current.pending_mentions,
                [&](const auto& mention) { return mention.room == room_id && mention.stamp == stamp; });
}

}  // namespace

decision<event> decide(const state& current, const set_name& cmd, const context& ctx) {
  if (cmd.name == current.name) return events{};
  return events{name_set{cmd.name, next_stamp(current.last_stamp, ctx)}};
}

decision<event> decide(const state& current, const set_receipts& cmd, const context& ctx) {
  if (cmd.hidden == current.hides_receipts) return events{};
  return events{receipts_set{cmd.hidden, next_stamp(current.last_stamp, ctx)}};
}

decision<event> decide(const state&, const mark_read& cmd, const context& ctx) {
  const auto member = membership(ctx, cmd.room);
  const auto message = lookup_message(ctx, cmd.room, cmd.message_id);
  if (!member || !message) return unknown("message_unknown", "the room has no such message, or you are not a member");
  if (message->stamp <= member->read_up_to) return events{};
  return events{room_read{cmd.room, cmd.message_id, message->stamp}};
}

decision<event> decide(const state& current, const mark_all_read&, const context& ctx) {
  return events{all_read{next_stamp(current.last_stamp, ctx)}};
}

/// The API gateway publishes a signal without sending it to the entity.
decision<event> decide(const state&, const online&, const context&) { return events{}; }

/// A mention beyond the limit still counts as unread, but causes no notification.
decision<event> decide(const state& current, const note_mention& cmd, const context& ctx) {
  if (current.pending_mentions.size() >= pending_mentions_max) return events{};
  return events{mention_noted{{cmd.room, cmd.stamp, ctx.now + mention_delay}}};
}

/// One notification covers all of a room's pending mentions.
decision<event> decide(const state& current, const check_mentions&, const context& ctx) {
  events changes;
  std::set<std::string> notified_rooms;
  const auto sent_count = static_cast<std::size_t>(std::ranges::count_if(
      current.recent_notifications, [&](const auto& sent) { return is_within_an_hour(sent, ctx.now); }));
  for (const auto& mention : current.pending_mentions) {
    const bool is_covered = notified_rooms.contains(mention.room);
    if (!is_covered && mention.due_at > ctx.now) continue;
    if (is_covered || sent_count + notified_rooms.size() >= notifications_per_hour_max || !is_unread(ctx, mention)) {
      changes.emplace_back(mention_dismissed{mention.room, mention.stamp});
    } else {
      changes.emplace_back(missed(ctx, mention));
      notified_rooms.insert(mention.room);
    }
  }
  return changes;
}

decision<event> decide(const state&, const leave_all_rooms&, const context& ctx) {
  const auto rooms = lookup_rooms_of(ctx, ctx.self.id());
  return rooms.empty() ? events{} : events{rooms_abandoned{rooms}};
}

void evolve(state& current, const name_set& evt) {
  current.name = evt.name;
  current.last_stamp = evt.stamp;
}
void evolve(state& current, const receipts_set& evt) {
  current.hides_receipts = evt.hidden;
  current.last_stamp = evt.stamp;
}
void evolve(state& current, const all_read& evt) { current.last_stamp = evt.stamp; }
void evolve(state& current, const mention_noted& evt) { current.pending_mentions.push_back(evt.mention); }
void evolve(state& current, const mention_dismissed& evt) { remove_pending(current, evt.room, evt.stamp); }
void evolve(state& current, const mention_missed& evt) {
  std::erase_if(current.recent_notifications, [&](const auto& sent) { return !is_within_an_hour(sent, evt.at); });
  current.recent_notifications.push_back({evt.at});
  if (mutated("chat-missed-mention-stays-pending"))
    for (auto& mention : current.pending_mentions) mention.due_at = mention.due_at + mention_delay;
  else
    remove_pending(current, evt.room, evt.stamp);
}
void evolve(state&, const room_read&) {}
void evolve(state&, const rooms_abandoned&) {}

std::optional<wake_up_at<command>> wake_up(const state& current) {
  if (current.pending_mentions.empty()) return std::nullopt;
  return wake_up_at<command>{current.pending_mentions.front().due_at, check_mentions{}};
}

}  // namespace bv::chat::user

bv::aggregate bv::chat::make_user() { return make_aggregate<user::contract>(); }
