// Opening a case: the limit per caller, the check of the order, and the address for answers.

#include "actors/shop/support/contracts/support_requester.hpp"

#include <bitvelocity/aggregate.hpp>

#include "actors/shop/commerce/contracts/orders_by_customer.hpp"
#include "actors/shop/support/views/keys.hpp"
#include "actors/support_aggregates.hpp"

namespace bv::support::requester {
namespace {

using events = std::vector<event>;

constexpr std::uint32_t cases_per_period_max = 5;
constexpr duration period = std::chrono::hours{24};

/// From the shop's read model, under the key that its contract states. A copy here would cost a write per order.
auto find_order_summary(const context& ctx, const std::string& order_id) {
  return ctx.find<commerce::orders_by_customer::order_row>("orders_by_customer",
                                                           "o/" + std::string(ctx.self.tenant()) + "/" + order_id);
}

}  // namespace

decision<event> decide(const state& current, const open_case& cmd, const context& ctx) {
  if (current.opened_cases >= cases_per_period_max)
    return rejected("too_many_cases", "you can open " + std::to_string(cases_per_period_max) +
                                          " cases in 24 hours; write in an existing case instead");
  const std::string customer(ctx.self.id());
  auto email = cmd.email.value_or("");
  if (cmd.order_id) {
    // Another customer's order gets the same response as one that does not exist.
    const auto order = find_order_summary(ctx, *cmd.order_id);
    if (!order || !is_same_user(ctx, customer, order->customer))
      return unknown("order_unknown", "you have no such order", "orderId");
    if (email.empty()) email = order->email.value_or("");
  }
  if (email.empty()) email = account_email(ctx, customer);
  return events{
      case_requested{cmd.case_id,
                     {customer, cmd.subject, cmd.text, cmd.order_id.value_or(""), email, cmd.language.value_or("")},
                     current.opened_cases == 0 ? ctx.now + period : current.resets_at}};
}

decision<event> decide(const state& current, const reset_count&, const context& ctx) {
  return current.opened_cases > 0 && current.resets_at <= ctx.now ? events{count_reset{}} : events{};
}

void evolve(state& current, const case_requested& evt) { current = {current.opened_cases + 1, evt.resets_at}; }
void evolve(state& current, const count_reset&) { current = {}; }

std::optional<wake_up_at<command>> wake_up(const state& current) {
  if (current.opened_cases == 0) return std::nullopt;
  return wake_up_at<command>{current.resets_at, reset_count{}};
}

}  // namespace bv::support::requester

bv::aggregate bv::support::make_support_requester() { return make_aggregate<requester::contract>(); }
