// The room's command handlers, which are in three files, and the permission checks that they share.
#pragma once

#include <bitvelocity/aggregate.hpp>
#include <string>
#include <vector>

#include "actors/chat/contracts/room.hpp"

namespace bv::chat::room {

using events = std::vector<event>;

inline std::string caller(const context& ctx) { return std::string(ctx.principal); }

/// Whether non-members can read and join the room.
inline bool is_open_to_all(const state& current) { return current.kind == room_kind::public_ && !current.closed; }

/// The rejection for a missing room, and for one that the caller may not know of.
inline auto no_such_room() { return unknown("room_unknown", "there is no such room, or you are not a member"); }

/// Rejects a caller who is not a member with at least this role. Call it first, so that a non-member learns nothing.
result<void> require_role(const state& current, const context& ctx, room_role minimum);
/// The same, and the room must not be closed.
result<void> require_writable(const state& current, const context& ctx, room_role minimum);

/// Rejects a user who cannot join another room.
result<void> check_room_limit(const context& ctx, const std::string& user);
/// Rejects a user without a display name, who may not exist, and a user who has blocked the caller.
result<void> check_user_available(const context& ctx, const std::string& user);

// membership.cpp
decision<event> decide(const state& current, const join& cmd, const context& ctx);
decision<event> decide(const state& current, const leave& cmd, const context& ctx);
decision<event> decide(const state& current, const allow_return& cmd, const context& ctx);
decision<event> decide(const state& current, const add_member& cmd, const context& ctx);
decision<event> decide(const state& current, const remove_member& cmd, const context& ctx);
decision<event> decide(const state& current, const remove_erased& cmd, const context& ctx);
decision<event> decide(const state& current, const set_role& cmd, const context& ctx);
decision<event> decide(const state& current, const ban& cmd, const context& ctx);
decision<event> decide(const state& current, const unban& cmd, const context& ctx);
decision<event> decide(const state& current, const staff_ban& cmd, const context& ctx);
decision<event> decide(const state& current, const staff_unban& cmd, const context& ctx);

// messages.cpp
decision<event> decide(const state& current, const post& cmd, const context& ctx);
decision<event> decide(const state& current, const edit& cmd, const context& ctx);
decision<event> decide(const state& current, const delete_message& cmd, const context& ctx);
decision<event> decide(const state& current, const staff_delete_message& cmd, const context& ctx);
decision<event> decide(const state& current, const react& cmd, const context& ctx);
decision<event> decide(const state& current, const unreact& cmd, const context& ctx);

}  // namespace bv::chat::room
