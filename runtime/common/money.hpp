#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/schema/common.hpp"

namespace bv::common {

/// `each` × `count`. Error: `amount_too_large`.
result<money> times(const money& each, std::uint32_t count);

/// Errors: `currency_mixed`, `amount_too_large`.
result<money> plus(const money& left, const money& right);
result<money> minus(const money& left, const money& right);

/// Error: `currency_mixed`, naming both.
result<void> require_same_currency(const money& left, const money& right);

/// Of what has a `main` price and `others`; nothing if none is in that currency. An empty one stands for that of `main`.
std::optional<money> price_in(std::string_view currency, const money& main, std::span<const money> others);

/// "12.50 USD", "1500 JPY": with as many decimals as the currency has; two if it is unknown.
std::string to_text(const money& amount);

/// "12.5" and "12.50" in a currency that has two decimals are 1250. Error: `bad_money`, also if there are
/// more decimals than it has.
result<std::int64_t> parse_amount(std::string_view text, std::string_view currency);

/// "50000.00 USD". Errors: `bad_money`, `currency_unknown`.
result<money> parse_money(std::string_view text);

}  // namespace bv::common
