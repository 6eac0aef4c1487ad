#include "actors/shop/commerce/rules/payments/charges.hpp"

#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <chrono>
#include <string>

#include "actors/shop/commerce/rules/payments/payment_methods.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"

namespace bv::commerce::payment {
namespace {

/// As for the ID of an order.
constexpr std::size_t charge_id_size_max = 100;

result<void> check_charge_amount(const common::money& amount, const runtime::context& ctx) {
  BV_TRY(common::require_currency(amount.currency, "amount.currency"));
  if (amount.minor <= 0) return malformed("amount_not_positive", "the amount must be positive", "amount.minor");
  const auto [least, most] = worth_of(ctx, amount.currency);
  if (amount.minor < least)
    return rejected("order_below_minimum", "the minimum charge is " + to_text(common::money{least, amount.currency}));
  if (amount.minor > most)
    return rejected("order_above_maximum", "the maximum charge is " + to_text(common::money{most, amount.currency}));
  return {};
}

}  // namespace

result<std::vector<event>> on(const state& current, const charge& cmd, const runtime::context& ctx) {
  const std::string id(ctx.self.id()), customer(ctx.principal);
  if (!is_charge(id) || id.size() > charge_id_size_max)
    return rejected("id_reserved", "the ID of a charge begins with " + std::string(charge_id_prefix) +
                                       " and has at most " + std::to_string(charge_id_size_max) + " characters");
  if (current.status != status::unrequested) {
    if (current.customer == customer && current.amount == cmd.amount && current.reference == cmd.reference.value_or(""))
      return std::vector<event>{};
    return rejected("payment_exists", "another charge already has this ID");
  }
  if (customer.empty() || (cmd.pay_with && (cmd.pay_with->hosted || cmd.pay_with->provider == provider::bank_transfer)))
    return rejected("payment_method_unavailable", "a charge is paid with a card token or the caller's wallet",
                    "payWith");
  BV_TRY(check_charge_amount(cmd.amount, ctx));
  BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  const auto authorize_by = ctx.now + std::chrono::seconds{rules_of(ctx).checkout_seconds};
  return std::vector<event>{
      requested{id, {}, customer, cmd.amount, ctx.now, unpaid_expiry(cmd.pay_with, ctx), cmd.pay_with},
      charge_started{cmd.reference.value_or(""), authorize_by, ctx.now}};
}

}  // namespace bv::commerce::payment
