#pragma once

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/config.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "actors/shop/commerce/contracts/shop_settings.hpp"

namespace bv::commerce {

using settings::order_worth;
using settings::shop_rules;

/// What an operator has chosen for the shop; the contract's defaults where he has not.
shop_rules rules_of(const runtime::context& about);

/// How many lines a cart may have. Its checkout may allow fewer.
std::uint32_t cart_lines_limit(const shop_rules& rules);

/// What an order in `currency` may be worth: as chosen, else from 1,000 minor units (10.00 USD, 1000 JPY) to
/// about 10,000 US dollars. Small currencies have no upper end.
order_worth worth_of(const runtime::context& about, const std::string& currency);

/// The highest price of one unit in `currency`.
std::int64_t price_max_minor(const runtime::context& about, const std::string& currency);

/// How long an order waited for its money before that was written down with it.
inline constexpr duration unpaid_max_of_old = std::chrono::minutes{30};

/// Names of the rows in the settings.
inline constexpr std::string_view rules_row = "shop";
inline std::string worth_row(const std::string& currency) { return "order-worth/" + currency; }

/// The shop's rules as an operator chooses them. Amounts are as people write them ("10.00 USD"), each for its
/// currency; what is not named keeps its default. An `order_maximum` of 0 is no maximum.
struct shop_choices {
  shop_rules rules{};
  std::vector<std::string> order_minimum{}, order_maximum{};
  friend bool operator==(const shop_choices&, const shop_choices&) = default;
};

/// The settings that the rules find them by. Errors: of `common::parse_money`; `amount_negative`, `currency_twice`,
/// `minimum_above_maximum`, and `out_of_range`, whose context is the name of the rule (`order_lines_max`).
result<runtime::settings> settings_of(const shop_choices& chosen);

/// `[shop]` of the config file.
config::table shop_table();

}  // namespace bv::commerce
