#include "actors/shop/commerce/rules/shop_rules.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <limits>
#include <map>
#include <set>

#include "actors/shop/commerce/rules/inventory_limits.hpp"
#include "actors/shop/commerce/rules/lines.hpp"

namespace bv::commerce {
namespace {

using common::malformed;

/// A price may be so many times what an order may be worth: catalogues list things that are not sold online.
constexpr std::int64_t price_to_order = 100;

constexpr std::int64_t no_maximum = std::numeric_limits<std::int64_t>::max();
constexpr std::int64_t minutes_max = 30 * 24 * 60, checkout_seconds_max = 24 * 60 * 60;
constexpr std::uint32_t lines_room = 100;

order_worth default_worth(const std::string& currency) {
  return {10'00, common::ten_thousand_dollars_in(currency).value_or(no_maximum)};
}

result<void> check_range(const char* name, std::int64_t chosen, std::int64_t least, std::int64_t most) {
  if (chosen >= least && chosen <= most) return {};
  return malformed("out_of_range",
                   std::string(name) + " is " + std::to_string(chosen) + "; it must be " + std::to_string(least) +
                       " to " + std::to_string(most),
                   name);
}

/// What the contracts of carts and orders have room for.
result<void> check(const shop_rules& chosen) {
  BV_TRY(check_range("order_lines_max", chosen.order_lines_max, 1, lines_room));
  BV_TRY(check_range("cart_lines_max", chosen.cart_lines_max, 0, lines_room));
  BV_TRY(check_range("checkout_seconds", chosen.checkout_seconds, 1, checkout_seconds_max));
  BV_TRY(check_range("item_quantity_max", chosen.item_quantity_max, 1, 1'000));
  BV_TRY(check_range("reservation_minutes", chosen.reservation_minutes, 1, minutes_max));
  BV_TRY(check_range("payment_minutes", chosen.payment_minutes, 1, minutes_max));
  return check_range("reorder_point", chosen.reorder_point, 0, stock_max);
}

}  // namespace

shop_rules rules_of(const runtime::context& about) {
  return about.find<shop_rules>(runtime::settings_name, rules_row).value_or(shop_rules{});
}

std::uint32_t cart_lines_limit(const shop_rules& rules) {
  if (rules.cart_lines_max > 0) return rules.cart_lines_max;
  // Until carts had a key of their own, operators limited them with that of orders.
  return rules.order_lines_max == shop_rules{}.order_lines_max ? lines_room : rules.order_lines_max;
}

order_worth worth_of(const runtime::context& about, const std::string& currency) {
  const auto chosen = about.find<order_worth>(runtime::settings_name, worth_row(currency));
  return chosen ? *chosen : default_worth(currency);
}

std::int64_t price_max_minor(const runtime::context& about, const std::string& currency) {
  return std::min(worth_of(about, currency).max_minor, unit_price_max_minor / price_to_order) * price_to_order;
}

result<runtime::settings> settings_of(const shop_choices& chosen) {
  BV_TRY(check(chosen.rules));
  std::map<std::string, order_worth> by_currency;
  const auto take = [&](const std::vector<std::string>& amounts, std::int64_t order_worth::*end) -> result<void> {
    std::set<std::string> named;
    for (const auto& text : amounts) {
      BV_ASSIGN(const auto amount, common::parse_money(text));
      if (amount.minor < 0) return malformed("amount_negative", "\"" + text + "\" is below 0");
      if (!named.insert(amount.currency).second)
        return malformed("currency_twice", "there are two amounts in " + amount.currency);
      by_currency.try_emplace(amount.currency, default_worth(amount.currency)).first->second.*end = amount.minor;
    }
    return {};
  };
  BV_TRY(take(chosen.order_minimum, &order_worth::min_minor));
  BV_TRY(take(chosen.order_maximum, &order_worth::max_minor));
  runtime::settings rows{{std::string(rules_row), encode(chosen.rules)}};
  for (auto& [currency, worth] : by_currency) {
    if (worth.max_minor == 0) worth.max_minor = no_maximum;
    if (worth.min_minor > worth.max_minor)
      return malformed("minimum_above_maximum", "the minimum order total " + to_text(money{worth.min_minor, currency}) +
                                                    " exceeds the maximum " +
                                                    to_text(money{worth.max_minor, currency}));
    rows.emplace(worth_row(currency), encode(worth));
  }
  return rows;
}

config::table shop_table() {
  const auto rule = [](auto shop_rules::*which) {
    return [which](auto& of) -> auto& { return of.rules.*which; };
  };
  return config::table_of<shop_choices>("shop")
      .key("order_minimum", common::amounts(), &shop_choices::order_minimum)
      .key("order_maximum", common::amounts(), &shop_choices::order_maximum)
      .key("order_lines_max", config::integer(1, lines_room), rule(&shop_rules::order_lines_max))
      .key("cart_lines_max", config::integer(0, lines_room), rule(&shop_rules::cart_lines_max))
      .key("checkout_seconds", config::integer(1, checkout_seconds_max), rule(&shop_rules::checkout_seconds))
      .key("item_quantity_max", config::integer(1, 1000), rule(&shop_rules::item_quantity_max))
      .key("reorder_point", config::integer(0, 1'000'000'000), rule(&shop_rules::reorder_point))
      .key("reservation_minutes", config::integer(1, minutes_max), rule(&shop_rules::reservation_minutes))
      .key("payment_minutes", config::integer(1, minutes_max), rule(&shop_rules::payment_minutes));
}

}  // namespace bv::commerce
