#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/shared/risk/rules/assess.hpp"

namespace bv::payments {

enum class payment_route : std::uint8_t { intent, direct };

/// Scores a payment out of a wallet for fraud; nothing while scoring is off. `id` is the intent's, or for a direct
/// payment that of the transfer or hold.
std::optional<risk::verdict> assess_payment(payment_route route, const std::string& id, const std::string& from,
                                            const std::string& to, const common::money& amount,
                                            const runtime::context& ctx);

}  // namespace bv::payments
