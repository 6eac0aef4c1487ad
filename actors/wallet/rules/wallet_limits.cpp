#include "actors/wallet/rules/wallet_limits.hpp"

#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <map>
#include <set>

namespace bv::payments {

limits::rules default_wallet_limits(std::string_view currency) {
  const auto found = common::ten_thousand_dollars_in(currency);
  if (!found) return {};
  const auto sum = *found;
  return {.per_transfer = 5 * sum, .per_day = 10 * sum, .per_month = 50 * sum, .approval_above = sum};
}

std::string wallet_limits_setting(std::string_view currency) { return std::string("wallet-limits/").append(currency); }

result<runtime::settings> settings_of(const wallet_limits& chosen) {
  std::map<std::string, limits::rules> by_currency;
  const auto take = [&](const std::vector<std::string>& amounts, std::int64_t limits::rules::*rule) -> result<void> {
    std::set<std::string> named;
    for (const auto& text : amounts) {
      BV_ASSIGN(const auto most, common::parse_money(text));
      if (most.minor < 0) return common::malformed("amount_negative", "\"" + text + "\" is below 0; 0 is no limit");
      if (!named.insert(most.currency).second)
        return common::malformed("currency_twice", "there are two amounts in " + most.currency);
      by_currency.try_emplace(most.currency, default_wallet_limits(most.currency)).first->second.*rule = most.minor;
    }
    return {};
  };
  BV_TRY(take(chosen.per_transfer, &limits::rules::per_transfer));
  BV_TRY(take(chosen.per_day, &limits::rules::per_day));
  BV_TRY(take(chosen.per_month, &limits::rules::per_month));
  BV_TRY(take(chosen.approval_above, &limits::rules::approval_above));
  runtime::settings rows;
  for (const auto& [currency, rules] : by_currency) rows.emplace(wallet_limits_setting(currency), encode(rules));
  return rows;
}

config::table limits_table() {
  return config::table_of<wallet_limits>("limits")
      .key("per_transfer", common::amounts(), &wallet_limits::per_transfer)
      .key("per_day", common::amounts(), &wallet_limits::per_day)
      .key("per_month", common::amounts(), &wallet_limits::per_month)
      .key("approval_above", common::amounts(), &wallet_limits::approval_above);
}

}  // namespace bv::payments
