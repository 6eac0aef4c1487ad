// Members, roles and bans. The events `joined` and `left` also tell the API gateway who may read the room.

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <cstddef>

#include "actors/chat/rules/lookups.hpp"
#include "actors/chat/rules/room.hpp"

namespace bv::chat::room {
namespace {

constexpr std::size_t members_max = 10'000, bans_max = 1'000, rooms_per_user_max = 1'000;

auto no_such_member(const std::string& user) {
  return unknown("member_unknown", user + " is not a member of the room", "user");
}

/// A moderator or the owner can act on a user with a lower role, or with none.
result<void> require_authority_over(const state& current, const context& ctx, const std::string& user) {
  BV_TRY(require_role(current, ctx, room_role::moderator));
  const auto* target = current.members.find(user);
  if (target && target->role >= current.members.find(ctx.principal)->role)
    return forbidden("role_too_low", "your role must be higher than that of " + user);
  return {};
}

bool has_display_name(const context& ctx, std::string_view user) {
  const auto profile = lookup<stored::profile_row>(ctx, view_name, keys::profile(user));
  return profile && !profile->name.empty();
}

/// A user blocks another by leaving their direct room.
bool has_blocked_caller(const context& ctx, const std::string& user) {
  const auto room_id = direct_room_id(ctx.principal, user);
  return lookup_room(ctx, room_id).kind == room_kind::direct &&
         !lookup<stored::member_row>(ctx, view_name, keys::member(room_id, user));
}

decision<event> admit(const state& current, const context& ctx, const std::string& user) {
  if (current.bans.find(user)) return forbidden("user_banned", user + " is banned from the room");
  if (current.members.size() >= members_max) return rejected("room_full", "the room has 10,000 members");
  BV_TRY(check_room_limit(ctx, user));
  return events{joined{user, room_role::member, caller(ctx)}};
}

/// Removes a member, if the user is one. If that was the owner, the longest-standing member of the highest role
/// succeeds them. A room without a successor is closed.
events departure(const state& current, const context& ctx, const std::string& user) {
  const auto* leaving = current.members.find(user);
  if (!leaving) return {};
  events changes{left{user, caller(ctx)}};
  if (leaving->role != room_role::owner) return changes;
  const room_member* successor = nullptr;
  for (const auto& member : current.members)
    if (member.user != user && (!successor || member.role > successor->role)) successor = &member;
  if (successor) changes.emplace_back(role_changed{successor->user, room_role::owner, {}});
  if (!successor && !current.closed) changes.emplace_back(closed{{}, false});
  return changes;
}

decision<event> impose_ban(const state& current, const context& ctx, const std::string& user, bool by_staff) {
  const auto* existing = current.bans.find(user);
  if (existing && (existing->by_staff || !by_staff)) return events{};
  if (!existing && current.bans.size() >= bans_max)
    return rejected("too_many_bans", "the room has 1,000 bans; lift one first");
  auto changes = departure(current, ctx, user);
  changes.insert(changes.begin(), banned{user, caller(ctx), by_staff});  // first: the user's stream ends at `left`
  return changes;
}

events lift_ban(const state& current, const context& ctx, const std::string& user) {
  return current.bans.find(user) ? events{unbanned{user, caller(ctx)}} : events{};
}

}  // namespace

result<void> require_role(const state& current, const context& ctx, room_role minimum) {
  const auto* member = current.members.find(ctx.principal);
  if (!member && !is_open_to_all(current)) return no_such_room();
  if (!member && minimum == room_role::member && mutated("chat-public-room-needs-no-membership")) return {};
  if (!member) return forbidden("not_a_member", "join the room first");
  if (member->role < minimum)
    return forbidden("role_too_low", "this requires the role " + std::string(to_string(minimum)) + " in the room");
  return {};
}

result<void> require_writable(const state& current, const context& ctx, room_role minimum) {
  BV_TRY(require_role(current, ctx, minimum));
  if (current.closed) return rejected("room_closed", "the room is closed and read-only");
  return {};
}

result<void> check_room_limit(const context& ctx, const std::string& user) {
  if (lookup_rooms_of(ctx, user).size() < rooms_per_user_max) return {};
  return rejected("too_many_rooms", user + " is a member of 1,000 rooms and must leave one first");
}

result<void> check_user_available(const context& ctx, const std::string& user) {
  if (has_display_name(ctx, user) && !has_blocked_caller(ctx, user)) return {};
  return unknown("chat_user_unknown", user + " does not exist, has no display name or is not available", "user");
}

decision<event> decide(const state& current, const join&, const context& ctx) {
  if (current.members.find(ctx.principal)) return events{};
  if (!is_open_to_all(current)) return no_such_room();
  return admit(current, ctx, caller(ctx));
}

decision<event> decide(const state& current, const leave&, const context& ctx) {
  BV_TRY(require_role(current, ctx, room_role::member));
  return departure(current, ctx, caller(ctx));
}

decision<event> decide(const state& current, const allow_return&, const context& ctx) {
  const auto* former = current.former_members.find(ctx.principal);
  if (!former && !current.members.find(ctx.principal) && !is_open_to_all(current)) return no_such_room();
  return former && !former->may_be_added ? events{return_allowed{caller(ctx)}} : events{};
}

decision<event> decide(const state& current, const add_member& cmd, const context& ctx) {
  BV_TRY(require_writable(current, ctx, is_open_to_all(current) ? room_role::member : room_role::moderator));
  if (current.members.find(cmd.user)) return events{};
  BV_TRY(check_user_available(ctx, cmd.user));
  // Without a name, the added user could not open the direct room that blocks the caller.
  if (!has_display_name(ctx, ctx.principal))
    return retryable(rejected("display_name_required", "choose a display name before you add a user"));
  if (const auto* former = current.former_members.find(cmd.user); former && !former->may_be_added)
    return forbidden("user_left", cmd.user + " has left the room and has not allowed being added again");
  return admit(current, ctx, cmd.user);
}

decision<event> decide(const state& current, const remove_member& cmd, const context& ctx) {
  BV_TRY(require_authority_over(current, ctx, cmd.user));
  if (!current.members.find(cmd.user)) return no_such_member(cmd.user);
  return departure(current, ctx, cmd.user);
}

decision<event> decide(const state& current, const remove_erased& cmd, const context& ctx) {
  return departure(current, ctx, cmd.user);
}

decision<event> decide(const state& current, const set_role& cmd, const context& ctx) {
  BV_TRY(require_role(current, ctx, room_role::owner));
  const auto* member = current.members.find(cmd.user);
  if (!member) return no_such_member(cmd.user);
  if (member->role == cmd.role) return events{};
  if (cmd.user == ctx.principal) return rejected("owner_required", "make another member the owner instead");
  events changes{role_changed{cmd.user, cmd.role, caller(ctx)}};
  if (cmd.role == room_role::owner) changes.emplace_back(role_changed{caller(ctx), room_role::moderator, caller(ctx)});
  return changes;
}

decision<event> decide(const state& current, const ban& cmd, const context& ctx) {
  BV_TRY(require_authority_over(current, ctx, cmd.user));
  return impose_ban(current, ctx, cmd.user, false);
}

decision<event> decide(const state& current, const unban& cmd, const context& ctx) {
  BV_TRY(require_role(current, ctx, room_role::moderator));
  if (const auto* existing = current.bans.find(cmd.user); existing && existing->by_staff)
    return forbidden("role_too_low", "staff banned " + cmd.user + ", so only staff can lift the ban");
  return lift_ban(current, ctx, cmd.user);
}

// The staff commands need no role in the room: the API gateway has checked their scope.

decision<event> decide(const state& current, const staff_ban& cmd, const context& ctx) {
  if (ctx.version == 0) return no_such_room();
  if (current.kind == room_kind::direct) return rejected("direct_room", "a direct room has no bans");
  return impose_ban(current, ctx, cmd.user, true);
}

decision<event> decide(const state& current, const staff_unban& cmd, const context& ctx) {
  if (ctx.version == 0) return no_such_room();
  return lift_ban(current, ctx, cmd.user);
}

}  // namespace bv::chat::room
