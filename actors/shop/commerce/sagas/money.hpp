// How the shop's sagas move money, whatever an order is paid with.
#pragma once

#include <optional>
#include <string>

#include "actors/shared/processor/calls.hpp"
#include "actors/shop/commerce/contracts/means.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"

namespace bv::commerce_sagas {

/// All calls about one payment have the same of these.
struct charge {
  std::string payment_id, order_id, customer;
  std::optional<commerce::means> means;  ///< absent: a card
  timestamp page_expires_at{};           ///< of a hosted payment, if known
  timestamp authorize_by{};              ///< likewise, of any other
};

/// Whether a provider or a wallet moves this amount. Staff move the money of bank transfers.
inline bool has_provider(const charge& of, const common::money& amount) {
  return amount.minor != 0 && !(of.means && of.means->provider == commerce::provider::bank_transfer);
}

/// `reference`: of a refund.
inline sagas::call move_money(processor::operation what, const charge& of, const common::money& amount,
                              std::string reference = {}) {
  if (!has_provider(of, amount))
    return sagas::to<commerce::payment::contract>(of.payment_id, commerce::payment::skip_provider{});
  if (of.means && of.means->provider == commerce::provider::wallet)
    return processor::ask_wallet(what, {of.payment_id, of.customer, amount, std::move(reference)});
  return processor::ask({.operation = what,
                         .payment_id = of.payment_id,
                         .order_id = of.order_id,
                         .amount = amount,
                         .reference = std::move(reference),
                         .token = of.means ? of.means->token : "",
                         .hosted = of.means && of.means->hosted,
                         .page_expires_at = of.page_expires_at,
                         .authorize_by = what == processor::operation::authorize ? of.authorize_by : timestamp{}});
}

}  // namespace bv::commerce_sagas
