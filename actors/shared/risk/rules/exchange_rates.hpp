// Features count amounts in US dollars, so that one model serves all currencies.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "actors/shared/risk/contracts/fraud_policy.hpp"
#include "base/schema/common.hpp"

namespace bv::risk {

using exchange_rates = std::span<const fraud_policy::exchange_rate>;

/// The major units that equal one dollar, if `rates` lists the currency.
std::optional<double> configured_rate(std::string_view currency, exchange_rates rates);

/// Whether the currency has a configured or a built-in rate.
bool has_rate(std::string_view currency, exchange_rates rates);

/// A configured rate overrides a built-in one. Nothing if the currency has neither.
std::optional<double> in_dollars(const common::money& amount, exchange_rates rates);

}  // namespace bv::risk
