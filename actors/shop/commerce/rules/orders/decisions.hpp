// What the decisions of an order are made with.
#pragma once

#include <bitvelocity/aggregate.hpp>
#include <initializer_list>
#include <string>
#include <vector>

#include "actors/shop/commerce/rules/order_refunds.hpp"

namespace bv::commerce::order {

using decision = result<std::vector<event>>;

void evolve(state& now, const event& happened);

/// What follows from a command, one after the other; the state keeps up with it.
struct unfolding {
  template <class Fact>
  void happened(Fact fact) {
    events.emplace_back(std::move(fact));
    evolve(now, events.back());
  }
  state now;
  std::vector<event> events{};
};

/// Fresh for each decision of this order, and the same if it is made again.
std::string fresh_id(std::string_view what, const runtime::context& about);

/// Clients hear of an order before it is placed.
result<void> require_placed(const state& now);
/// Checks that the order stands at one of `from`. It may come there yet if it is on its way; statuses are in that order.
result<void> reach(const state& now, status to, std::initializer_list<status> from);
/// While a saga works on the customer's request, the order must not move on under it.
result<void> require_no_request(const state& now);
/// Who decides a dispute may take the money back: it must not go back twice, nor goods leave for it.
result<void> require_no_dispute(const state& now);
/// The other side of the counter: who bought does not decide about the refund.
result<void> require_merchant(const state& now, bytes_view principal);
result<void> require_customer(const state& now, bytes_view principal);

/// What a refund leads to: an order whose last cent has gone back is refunded, what has not left returns to the shelf,
/// and one of which nothing more is to leave is shipped. `back`: goods that return anyway. While a saga cancels the
/// order, it sees to all that itself.
decision settle(unfolding next, unit_list back, const std::string& reason, const runtime::context& about);
/// The goods of a grant that are on the shelf again once it is settled.
unit_list back_with(const state& now, const grant& granted);
/// Has a grant paid out, or settles it at once if it is worth nothing.
decision give(unfolding next, grant granted, const std::string& reason, const runtime::context& about);

/// Adds the invoices and the letters that the events call for.
void add_paperwork(const state& before, std::vector<event>& events, timestamp now);

// parcels.cpp
decision on(const state& now, const ship& wish, const runtime::context& about);
decision on(const state& now, const send_parcel& wish, const runtime::context& about);
decision on(const state& now, const cancel_lines& wish, const runtime::context& about);

// refund_reports.cpp
/// Whether a lost dispute ended the order while the customer had goods of it.
bool resumes_after_win(const state& now);
/// For a refund with a negative amount: a chargeback that was won back.
decision record_won_dispute(const state& now, const record_refund& won, const runtime::context& ctx);
decision on(const state& now, const announce_refund& paid_out, const runtime::context& ctx);

// returns.cpp
decision on(const state& now, const take_back& wish, const runtime::context& about);
decision on(const state& now, const ask_return& wish, const runtime::context& about);
decision on(const state& now, const receive_return& wish, const runtime::context& about);
decision on(const state& now, const decline_return& wish, const runtime::context& about);
decision on(const state& now, const settle_exchange& told, const runtime::context& about);

}  // namespace bv::commerce::order
