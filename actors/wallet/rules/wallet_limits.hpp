#pragma once

#include <bitvelocity/toolkit/config.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "actors/wallet/contracts/limits.hpp"

namespace bv::payments {

/// What a wallet may send where nobody has set limits: about the same worth in
/// each currency. Others than those of the largest economies have no limits.
limits::rules default_wallet_limits(std::string_view currency);

/// The same as an operator chooses it: amounts as people write them ("25000.00
/// USD"), each for its currency. What is not named keeps its default; 0 is no limit.
struct wallet_limits {
  std::vector<std::string> per_transfer, per_day, per_month, approval_above;
  friend bool operator==(const wallet_limits&, const wallet_limits&) = default;
};

/// The settings that rules find them by. Errors: of `common::parse_money`; `currency_twice`.
result<runtime::settings> settings_of(const wallet_limits& chosen);

/// `[limits]` of the config file.
config::table limits_table();

/// Name of a currency's limits among the node's settings.
std::string wallet_limits_setting(std::string_view currency);

}  // namespace bv::payments
