// The rows of the support read model. Its queries read them, and so do the command handlers.
#pragma once

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/rows.hpp>
#include <string>
#include <string_view>

#include "actors/shop/support/contracts/bv_support_view.hpp"
#include "actors/shop/support/contracts/support_team.hpp"

namespace bv::support {

inline constexpr std::string_view view_name = "bv_support";

/// A `team::state`.
inline constexpr std::string_view team_key = "team";
/// A `team::agent` who was removed from the team and has not joined it again.
inline std::string former_agent_key(std::string_view agent) { return join_key({"former-agent", agent}); }
/// An `agent_load`.
inline std::string load_key(std::string_view agent) { return join_key({"load", agent}); }
/// A `waiting_link`. Command handlers cannot scan, so the waiting cases also form a circular linked list, in the order
/// in which they were queued. The empty ID is its head.
inline std::string waiting_key(std::string_view case_id) { return join_key({"waiting", case_id}); }
/// An `account_contact`.
inline std::string account_key(std::string_view person) { return join_key({"account", person}); }
/// A `former_guest`.
inline std::string guest_key(std::string_view person, std::string_view guest) {
  return join_key({"guest", person, guest});
}

/// The prefixes of the lists. Their rows are `support_case::state`.
namespace lists {
inline std::string queue() { return "queue/"; }
inline std::string open_cases() { return "open/"; }
inline std::string closed_cases() { return "closed/"; }
inline std::string of_agent(std::string_view agent) { return join_key({"by-agent", agent, ""}); }
inline std::string of_customer(std::string_view customer) { return join_key({"by-customer", customer, ""}); }
inline std::string of_order(std::string_view order_id) { return join_key({"by-order", order_id, ""}); }
}  // namespace lists

inline team::state current_team(const context& ctx) {
  return lookup<team::state>(ctx, view_name, team_key).value_or(team::state{});
}

/// Empty for a guest, and for an account that the read model does not have yet.
inline std::string account_email(const context& ctx, std::string_view customer) {
  const auto account = lookup<bv_support_view::account_contact>(ctx, view_name, account_key(customer));
  return account ? account->email : "";
}

/// Whether `principal` is `customer`, or was that guest before logging in.
inline bool is_same_user(const context& ctx, std::string_view principal, std::string_view customer) {
  return principal == customer || lookup<bv_support_view::former_guest>(ctx, view_name, guest_key(principal, customer));
}

}  // namespace bv::support
