// From a cart to a bill: what it is promised, and what its order comes to.

#include "actors/shop/commerce/rules/cart_checkout.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/rules/payments/payment_methods.hpp"
#include "actors/shop/commerce/rules/pricing/bills.hpp"
#include "actors/shop/commerce/rules/pricing/promotion_uses.hpp"
#include "actors/shop/commerce/rules/pricing/taxes.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "actors/shop/commerce/views/offers.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::commerce::cart {
namespace {

/// Each once, in one order, however they were typed.
std::vector<std::string> codes_of(const std::vector<std::string>& typed) {
  constexpr std::size_t code_characters_max = 128;
  std::vector<std::string> codes;
  for (const auto& one : typed) codes.push_back(as_code(common::beginning_of(one, code_characters_max)));
  std::erase(codes, "");
  std::ranges::sort(codes);
  codes.erase(std::unique(codes.begin(), codes.end()), codes.end());
  return codes;
}

result<std::vector<goods>> at_todays_prices(const lines& held, const runtime::context& about) {
  std::vector<goods> all;
  all.reserve(held.size());
  for (const auto& one : held) {
    BV_ASSIGN(auto now, offered(one.sku, one.quantity, one.unit_price.currency, {}, about));
    now.name = one.name;
    all.push_back(std::move(now));
  }
  return all;
}

result<parties> parties_of(const checkout& wish, const shop::terms* terms) {
  parties all{.email = wish.email.value_or(""), .language = wish.language.value_or("")};
  if (terms) all.seller = terms->seller;
  if (wish.ship_to) {
    BV_ASSIGN(all.ship_to, checked(*wish.ship_to, "checkout.shipTo"));
  }
  if (wish.bill_to) {
    BV_ASSIGN(all.bill_to, checked(*wish.bill_to, "checkout.billTo"));
  }
  return all;
}

bool has_goods_to_ship(const lines& held, const runtime::context& ctx) {
  return std::ranges::any_of(held, [&](const line& item) {
    const auto row = find_stock(ctx, item.sku);
    return !row || !row->without_shipping;
  });
}

/// An address or destination as events store it. Prices need the postal code, so it arrives both plain and encrypted.
template <class Place>
std::optional<Place> with_sealed_postal_code(std::optional<Place> place, const std::string& sealed) {
  if (place && !place->postal_code.empty() && !sealed.empty()) place->postal_code = sealed;
  return place;
}

bool ships_as_wished(const bill& one, const checkout& wish) {
  return !wish.shipping || !one.shipping || one.shipping->method == *wish.shipping;
}

result<void> require_same_total(const money& seen, const bill& now) {
  if (seen == now.total) return {};
  return rejected(
      "price_changed",
      "the order total is now " + to_text(now.total) + ", not " + to_text(seen) + "; request a new quote for details",
      "total");
}

/// What was promised holds. Else the order is priced now, and made only if that is what its customer has seen.
result<bill> bill_for(const state& now, const checkout& wish, const shop::terms* terms,
                      const std::optional<destination>& to, const runtime::context& about) {
  const auto coupons = wish.coupons         ? codes_of(*wish.coupons)
                       : now.quotes.empty() ? std::vector<std::string>{}
                                            : now.quotes.front().coupons;
  const auto stored_to =
      with_sealed_postal_code(to, wish.ship_to ? wish.sealed_ship_to_postal_code : wish.sealed_bill_to_postal_code);
  const auto seen = std::ranges::find_if(now.quotes, [&](const quote& one) {
    return one.to == stored_to && one.coupons == coupons && ships_as_wished(one.bill, wish);
  });
  if (seen != now.quotes.end() && about.now < seen->promised_until) {
    for (const auto& one : now.lines) BV_TRY(require_offered(one.sku, about));
    return seen->bill;
  }
  BV_ASSIGN(const auto bought, at_todays_prices(now.lines, about));
  for (const auto& one : bought)
    if (const auto& shown = now.lines.find(one.sku)->unit_price; one.unit_price != shown)
      return rejected("price_changed",
                      one.sku + " now costs " + to_text(one.unit_price) + ", but the cart shows " + to_text(shown) +
                          "; set its quantity again to accept the new price",
                      one.sku);
  BV_ASSIGN(auto ways, bills_for(bought, terms, to, coupons, about));
  const auto chosen = std::ranges::find_if(ways, [&](const bill& one) { return ships_as_wished(one, wish); });
  if (chosen == ways.end())
    return rejected("not_shipped_there", "this order can't be shipped there by " + *wish.shipping, "checkout.shipping");
  if (seen != now.quotes.end()) BV_TRY(require_same_total(seen->bill.total, *chosen));
  return std::move(*chosen);
}

/// A quote does not know the e-mail address, so only the checkout can tell. The promotion itself decides later.
result<void> require_unused_by_email(const bill& to_pay, const std::string& fingerprint,
                                     const runtime::context& about) {
  for (const auto& used : to_pay.discounts) {
    const auto code = as_code(used.promotion);
    const auto found = used.limited ? find_promotion(about, code) : std::nullopt;
    if (found && is_counted_by_email(found->offer) &&
        uses_by(about, code, email_user(fingerprint)) >= found->offer.uses_per_customer_max)
      return rejected("coupon_used_up",
                      "coupon " + code + " has been used the maximum number of times with this e-mail address", code);
  }
  return {};
}

/// Anyone can become a new guest and then sign up, so only the e-mail address identifies these customers. The
/// principals of API keys and trusted headers are assigned by the operator.
result<void> require_email_for_coupons(const bill& to_pay, const runtime::context& about) {
  if (const auto id = about.self.id(); !id.starts_with("guest-") && !id.starts_with("person-")) return {};
  for (const auto& used : to_pay.discounts) {
    const auto code = as_code(used.promotion);
    const auto found = used.limited ? find_promotion(about, code) : std::nullopt;
    if (found && is_counted_by_email(found->offer))
      return rejected("coupon_unfit", "coupon " + code + " is limited per customer, so it requires an e-mail address",
                      "checkout.email");
  }
  return {};
}

bool says_nothing(const particulars& of) {
  return of.parties == parties{} && !of.means && of.channel.empty() && of.bill.discounts.empty() &&
         std::ranges::all_of(of.bill.lines, [](const bill_line& one) { return one.sale.empty(); });
}

}  // namespace

result<quoted> quote_for(const state& now, const ask_quote& wish, const runtime::context& about) {
  BV_ASSIGN(const auto bought, at_todays_prices(now.lines, about));
  quoted made{{}, {}, about.now};
  for (const line& one : bought) made.lines.insert(one);
  BV_TRY(total_of(made.lines));
  std::optional<destination> to;
  if (wish.to) {
    BV_ASSIGN(to, checked(*wish.to, "askQuote.to"));
  }
  const auto coupons = codes_of(wish.coupons.value_or(std::vector<std::string>{}));
  const auto terms = find_terms(about.known, about.self.tenant());
  // A quote without a region is an estimate for the country.
  if (terms && to && !to->region.empty()) BV_TRY(require_tax_region(*terms, *to, "askQuote.to"));
  BV_ASSIGN(auto ways, bills_for(bought, terms.get(), to, coupons, about));
  const auto until = about.now + std::chrono::minutes{rules_of(about).reservation_minutes};
  to = with_sealed_postal_code(to, wish.sealed_postal_code);
  for (auto& one : ways) made.quotes.push_back({std::move(one), to, coupons, until});
  return made;
}

result<checkout_started> checkout_of(const state& now, const checkout& wish, const runtime::context& about) {
  BV_ASSIGN(const auto worth, total_of(now.lines));
  BV_TRY(check_order_limits(now.lines, worth, about));
  const auto terms = find_terms(about.known, about.self.tenant());
  particulars all{.means = wish.pay_with, .channel = wish.channel.value_or("")};
  BV_ASSIGN(all.parties, parties_of(wish, terms.get()));
  if (!wish.ship_to && terms && !terms->shipping.empty() && has_goods_to_ship(now.lines, about))
    return malformed("address_missing", "a shipping address is required", "checkout.shipTo");
  const auto& place = all.parties.ship_to ? all.parties.ship_to : all.parties.bill_to;
  const auto to = place ? std::optional(destination_of(*place)) : std::nullopt;
  if (terms && to) BV_TRY(require_tax_region(*terms, *to, all.parties.ship_to ? "checkout.shipTo" : "checkout.billTo"));
  BV_ASSIGN(all.bill, bill_for(now, wish, terms.get(), to, about));
  if (wish.email_fingerprint && std::ranges::any_of(all.bill.discounts, &discount::limited)) {
    all.parties.email_fingerprint = *wish.email_fingerprint;
    BV_TRY(require_unused_by_email(all.bill, *wish.email_fingerprint, about));
  } else if (all.parties.email.empty()) {
    BV_TRY(require_email_for_coupons(all.bill, about));
  }
  if (wish.expected_total) BV_TRY(require_same_total(*wish.expected_total, all.bill));
  all.parties.ship_to = with_sealed_postal_code(std::move(all.parties.ship_to), wish.sealed_ship_to_postal_code);
  all.parties.bill_to = with_sealed_postal_code(std::move(all.parties.bill_to), wish.sealed_bill_to_postal_code);
  checkout_started made{
      wish.order_id, std::string(about.self.id()), now.lines, all.bill.total, about.now, {}, {}, {}, {}};
  BV_ASSIGN(made.waits, wait_for_method(wish.pay_with, about));
  if (made.total.minor == 0) made.waits.reset();
  if (const auto seconds = rules_of(about).checkout_seconds; seconds != shop_rules{}.checkout_seconds)
    made.authorize_by = about.now + std::chrono::seconds{seconds};
  if (!says_nothing(all)) made.particulars = std::move(all);
  return made;
}

std::optional<risk::verdict> assess_risk(const state& current, const checkout_started& started,
                                         const runtime::context& ctx) {
  const auto policy = risk::find_policy(ctx, risk::subject::checkout);
  if (!policy || started.total.minor == 0) return std::nullopt;
  risk::assessment checked{
      .id = risk::assessment_id("order", started.order_id), .payer = started.customer, .amount = started.total};
  risk::order_traits traits{.is_guest = started.customer.starts_with("guest-")};
  for (const auto& ordered : started.lines) traits.units += ordered.quantity;
  if (const auto& details = started.particulars) {
    const auto method = details->means ? details->means->provider : provider::card;
    if (method == provider::bank_transfer) return std::nullopt;
    const auto &ship_to = details->parties.ship_to, &bill_to = details->parties.bill_to;
    if (const auto& place = ship_to ? ship_to : bill_to)
      checked.destination = place->region.empty() ? place->country : place->country + "-" + place->region;
    traits.countries_differ = ship_to && bill_to && ship_to->country != bill_to->country;
    traits.is_discounted = !details->bill.discounts.empty();
    traits.pays_by_wallet = method == provider::wallet;
  }
  const risk::history first_checkout;
  return risk::assess_checkout(*policy, std::move(checked), traits,
                               current.risk_history ? *current.risk_history : first_checkout, ctx);
}

}  // namespace bv::commerce::cart
