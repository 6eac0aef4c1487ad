#include "actors/shared/risk/rules/exchange_rates.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/money.hpp>

namespace bv::risk {

std::optional<double> configured_rate(std::string_view currency, exchange_rates rates) {
  const auto found = std::ranges::find(rates, currency, &fraud_policy::exchange_rate::currency);
  return found == rates.end() ? std::nullopt : std::optional(found->per_dollar);
}

bool has_rate(std::string_view currency, exchange_rates rates) {
  return configured_rate(currency, rates) || common::ten_thousand_dollars_in(currency);
}

std::optional<double> in_dollars(const common::money& amount, exchange_rates rates) {
  auto value = static_cast<double>(amount.minor);
  if (const auto per_dollar = configured_rate(amount.currency, rates)) {
    const auto currency = common::find_currency(amount.currency);
    for (int digits = currency ? currency->digits : 2; digits > 0; --digits) value /= 10;
    return value / *per_dollar;
  }
  const auto built_in = common::ten_thousand_dollars_in(amount.currency);
  return built_in ? std::optional(value * 10'000 / static_cast<double>(*built_in)) : std::nullopt;
}

}  // namespace bv::risk
