// How the shop's sagas move money, whatever an order is paid with.
#pragma once

#include <optional>
#include <string>

#include "actors/domains/commerce/contracts/means.hpp"
#include "sagas/processor/calls.hpp"

namespace bv::commerce_sagas {

/// All calls about one payment have the same of these.
struct charge {
  std::string payment_id, order_id, customer;
  std::optional<commerce::means> means;  ///< absent: a card
};

/// `reference`: of a refund.
inline sagas::call move_money(processor::operation what, const charge& of, const common::money& amount,
                              std::string reference = {}) {
  if (of.means && of.means->provider == commerce::provider::wallet)
    return processor::ask_wallet(what, {of.payment_id, of.customer, amount, std::move(reference)});
  return processor::ask(
      {what, of.payment_id, of.order_id, amount, std::move(reference), of.means ? of.means->token : ""});
}

}  // namespace bv::commerce_sagas
