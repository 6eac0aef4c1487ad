// Goods that come back.
//
//   asked ──▶ received (refunded)      asked ──▶ exchanging ──▶ toSend ──parcel──▶ exchanged
//     └─────▶ declined                               └────────▶ unavailable ──▶ received, or declined

#include <algorithm>

#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/rules/orders/decisions.hpp"
#include "actors/shop/commerce/rules/orders/replacements.hpp"
#include "actors/shop/commerce/rules/pricing/discounts.hpp"
#include "actors/shop/commerce/rules/pricing/taxes.hpp"
#include "actors/shop/commerce/views/offers.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::commerce::order {
namespace {

constexpr std::size_t returns_max = 50;

/// The ordered units that have left and are not given up.
unit_list own_shipped(const state& now) { return less(rest_of(now, now.returned), in_the_house(now)); }

/// What has left, and is neither given up nor on its way back.
unit_list returnable(const state& now) {
  auto kept = physical_units(own_shipped(now), all_held_swaps(now));
  for (const auto& one : now.returns)
    if (one.status == return_status::asked || one.status == return_status::exchanging ||
        one.status == return_status::unavailable)
      kept = less(kept, one.lines);
  return kept;
}

result<void> require_something_left_the_house(const state& now, std::initializer_list<status> otherwise) {
  return now.status == status::paid && !is_unsent(now) ? result<void>() : reach(now, status::refunded, otherwise);
}

result<void> require_in_time(const state& now, const runtime::context& about) {
  const auto terms = find_terms(about.known, about.self.tenant());
  if (!terms || terms->return_days == 0 || now.status != status::delivered) return {};
  const auto until = now.updated_at + std::chrono::days{terms->return_days};
  return about.now < until ? result<void>()
                           : rejected("return_too_late", "the return period ended at " + to_rfc3339(until));
}

auto unequal_exchange(const std::string& why) {
  return rejected("exchange_unequal", why + "; return the goods for a refund and place a new order");
}

/// Whether the order was placed without an address because none of its goods is shipped.
bool lacks_shipping_address(const state& now) {
  return now.particulars && !now.particulars->bill.shipping && !now.particulars->parties.ship_to &&
         std::ranges::all_of(now.particulars->bill.lines, &bill_line::without_shipping);
}

/// The rate that a replacement would have had in this order. A tax class of the returned goods keeps its rate, because
/// rates may have changed since, and the order's postal code may be encrypted.
std::string replacement_tax_percent(const state& now, const unit_list& returned, const std::string& tax_class,
                                    const runtime::context& ctx) {
  if (!now.particulars) return {};
  for (const auto& item : returned)
    if (const auto row = find_stock(ctx, item.sku); row && as_code(row->tax_class) == as_code(tax_class))
      return now.particulars->bill.lines.find(item.sku)->tax_percent;
  const auto& who = now.particulars->parties;
  const auto terms = find_terms(ctx.known, ctx.self.tenant());
  if (!terms || !who.seller) return {};
  const auto& place = who.ship_to ? who.ship_to : who.bill_to;
  const auto* const rate =
      tax_rate_at(*terms, place ? destination_of(*place) : destination{who.seller->country}, tax_class);
  return rate ? rate->percent : "";
}

/// By the catalogue, not by what was paid: a discount goes with the goods to those that replace them. The invoice is
/// not corrected, so the value at each tax rate must stay the same too.
result<void> require_equal(const state& now, const ask_return& wish, const runtime::context& about) {
  std::int64_t difference = 0;
  std::vector<std::pair<std::string, std::int64_t>> differences_by_rate;
  const auto count = [&](const std::string& percent, std::int64_t minor) {
    difference += minor;
    for (auto& [rate, sum] : differences_by_rate)
      if (is_same_percent(rate, percent)) return void(sum += minor);
    differences_by_rate.emplace_back(percent, minor);
  };
  for (const auto& one : *wish.exchange_for) {
    const auto row = find_stock(about, one.sku);
    const auto price =
        row && row->on_sale && is_published(*row, about.now) ? price_in(*row, now.total.currency) : std::nullopt;
    if (!price) return rejected("exchange_unequal", one.sku + " is not sold in " + now.total.currency, one.sku);
    if (!row->without_shipping && lacks_shipping_address(now))
      return unequal_exchange(one.sku + " must be shipped, and the order has no shipping address");
    count(replacement_tax_percent(now, wish.lines, row->tax_class, about), price->minor * one.quantity);
  }
  for (const auto& one : wish.lines) {
    const auto row = find_stock(about, one.sku);
    const auto price = row && row->on_sale ? price_in(*row, now.total.currency) : std::nullopt;
    count(now.particulars ? now.particulars->bill.lines.find(one.sku)->tax_percent : "",
          -price.value_or(now.lines.find(one.sku)->unit_price).minor * one.quantity);
  }
  if (difference != 0)
    return unequal_exchange("the prices differ by " + to_text(money{std::abs(difference), now.total.currency}));
  if (std::ranges::any_of(differences_by_rate, [](const auto& at_rate) { return at_rate.second != 0; }))
    return unequal_exchange("the replacements have a different tax rate");
  return {};
}

/// At today's prices, in a sale if one is running for everybody. require_equal() has found all of them in the catalogue.
std::vector<goods> replacements_of(const state& now, const ask_return& wish, const runtime::context& about) {
  std::vector<goods> all;
  for (const auto& [sku, quantity] : *wish.exchange_for) {
    const auto row = *find_stock(about, sku);
    auto& item = all.emplace_back(goods{{sku, "", quantity, *price_in(row, now.total.currency)}, row.category});
    const auto on_sale = sale_price_of(about.known, about.self.tenant(), sku, about.now);
    if (on_sale && !on_sale->needs_claim && on_sale->price.currency == now.total.currency)
      item.unit_price = on_sale->price;
  }
  return all;
}

/// No money moves in an exchange, so it must not carry a reduced price over to goods that would not have had it.
result<void> require_same_discounts(const state& now, const ask_return& wish, const runtime::context& about) {
  if (less(*wish.exchange_for, wish.lines).empty()) return {};
  const auto& original = now.particulars->bill;
  const auto replacements = replacements_of(now, wish, about);
  std::vector<goods> returned;
  std::int64_t price_rise = 0;
  for (const auto& item : replacements) price_rise += item.worth_minor();
  for (const auto& [sku, quantity] : wish.lines) {
    const auto& billed = *original.lines.find(sku);
    returned.push_back({{sku, "", quantity, now.lines.find(sku)->unit_price}, billed.category, "", 0, 0, billed.sale});
    price_rise -= returned.back().worth_minor();
  }
  if (price_rise > 0 && !std::ranges::all_of(returned, [](const goods& item) { return item.sale.empty(); }))
    return unequal_exchange("the goods were bought in a sale, and their replacements cost more");
  for (const auto& used : original.discounts) {
    const auto found = used.promotion.empty() ? std::nullopt : find_promotion(about, as_code(used.promotion));
    const auto eligible = [&](const goods& item) { return covers(found->offer, item); };
    if (!found || std::ranges::none_of(returned, eligible)) continue;
    if (!std::ranges::all_of(replacements, eligible))
      return unequal_exchange("the promotion '" + used.name + "' does not apply to the replacements");
    // Which units are free depends on the number of units and on their prices.
    const auto same_units = [](const goods& left, const goods& right) { return left.quantity == right.quantity; };
    if (found->offer.kind == promotion::kind::take_and_pay &&
        (returned.size() > 1 || !std::ranges::equal(returned, replacements, same_units)))
      return unequal_exchange("with the promotion '" + used.name + "', exchange one product at a time, unit for unit");
  }
  return {};
}

result<comeback> waiting_return(const state& now, const std::string& id, const runtime::context& about) {
  BV_TRY(require_placed(now));
  BV_TRY(require_merchant(now, about.principal));
  const auto* const found = now.returns.find(id);
  if (!found) return unknown("return_unknown", "the order has no return " + id);
  if (found->status == return_status::asked || found->status == return_status::unavailable) return *found;
  return rejected("return_conflict", "return " + id + " is already " + std::string(to_string(found->status)) +
                                         "; it cannot be changed this way");
}

}  // namespace

decision on(const state& now, const take_back& wish, const runtime::context& about) {
  BV_TRY(require_something_left_the_house(now, {status::shipped, status::delivered, status::refunded}));
  BV_TRY(require_merchant(now, about.principal));
  BV_TRY(require_units(less(not_restocked(now), now.to_send), wish.lines));
  return std::vector<event>{goods_returned{fresh_id("return-", about), wish.lines, about.now}};
}

decision on(const state& now, const ask_return& wish, const runtime::context& about) {
  comeback asked{wish.return_id,
                 return_status::asked,
                 wish.lines,
                 wish.exchange_for.value_or(unit_list{}),
                 wish.reason.value_or(""),
                 "",
                 about.now};
  if (const auto* const there = now.returns.find(asked.id)) {
    if (there->lines == asked.lines && there->exchange_for == asked.exchange_for) return std::vector<event>{};
    return rejected("return_conflict", "another return already has the id " + asked.id);
  }
  BV_TRY(require_something_left_the_house(now, {status::shipped, status::delivered}));
  BV_TRY(require_units(returnable(now), wish.lines));
  BV_ASSIGN(const auto named, split_units(now, own_shipped(now), wish.lines, about));
  if (now.returns.size() >= returns_max)
    return rejected("too_many_parts", "an order has at most " + std::to_string(returns_max) + " returns");
  BV_TRY(require_in_time(now, about));
  if (!asked.exchange_for.empty()) {
    auto of_ordered_units = wish;
    of_ordered_units.lines = ordered_units(named.own, named.replacements);
    BV_TRY(require_equal(now, of_ordered_units, about));
    if (now.particulars) BV_TRY(require_same_discounts(now, of_ordered_units, about));
  }
  return std::vector<event>{return_asked{std::move(asked)}};
}

decision on(const state& now, const receive_return& wish, const runtime::context& about) {
  BV_ASSIGN(auto back, waiting_return(now, wish.return_id, about));
  BV_TRY(require_no_dispute(now));
  if (now.granted) BV_TRY(require_no_request(now));
  const bool arrives_now = back.status == return_status::asked;
  const auto come = wish.lines.value_or(back.lines);
  BV_TRY(require_units(back.lines, come));
  BV_ASSIGN(auto named, split_units(now, own_shipped(now), come, about));
  unfolding next{now};
  if (arrives_now && !back.exchange_for.empty() && less(back.lines, come).empty()) {
    back.status = return_status::exchanging;
    next.happened(exchange_begun{now.id, back, about.now});
    return settle(std::move(next), back_with(now, {.lines = come, .restock = wish.restock}), "", about);
  }
  back.status = return_status::received;
  back.lines = come;
  next.happened(return_changed{back, about.now});
  auto granted = grant_for(now, {.refund_id = fresh_id(refund_prefix, about),
                                 .lines = std::move(named.own),
                                 .restock = wish.restock && arrives_now,
                                 .shipping = wish.shipping,
                                 .replacements = std::move(named.replacements)});
  return give(std::move(next), std::move(granted), back.reason, about);
}

decision on(const state& now, const decline_return& wish, const runtime::context& about) {
  BV_ASSIGN(auto back, waiting_return(now, wish.return_id, about));
  back.status = return_status::declined;
  back.answer = wish.reason;
  return std::vector<event>{return_changed{std::move(back), about.now}};
}

decision on(const state& now, const settle_exchange& told, const runtime::context& about) {
  const auto* const found = now.returns.find(told.return_id);
  if (!found || found->status != return_status::exchanging) return std::vector<event>{};
  auto back = *found;
  back.status = told.available ? return_status::to_send : return_status::unavailable;
  if (!told.available) return std::vector<event>{return_changed{std::move(back), about.now}};
  // Staff may have refunded some of the units since they arrived.
  auto named = split_units(now, own_shipped(now), back.lines, about)
                   .value_or(named_units{within(rest_of(now, now.returned), back.lines), {}});
  back.swaps = pair_up(now, ordered_units(named.own, named.replacements), back.exchange_for, about);
  unfolding next{now};
  next.happened(return_changed{std::move(back), about.now});
  next.happened(
      settled_without_money{{.lines = std::move(named.own), .replacements = std::move(named.replacements)}, about.now});
  return settle(std::move(next), {}, "", about);
}

}  // namespace bv::commerce::order
