#include "actors/shared/processor/calls.hpp"

#include <bitvelocity/toolkit/basics.hpp>

namespace bv::processor {

sagas::call ask_for_statement(const std::string& asker, timestamp since, const std::string& cursor, purpose paid_for) {
  const common::money none{0, "USD"};  // no money moves, but an instruction has a currency
  return ask({.operation = operation::statement,
              .payment_id = asker,
              .amount = none,
              .purpose = paid_for,
              .since = since,
              .cursor = cursor});
}

std::string wallet_saga(operation what) { return "wallet-" + std::string(to_string(what)); }

sagas::call ask_wallet(operation what, wallet_instruction of) {
  BV_ASSERT(what != operation::statement, "the ledger has statements of its own");
  // Whoever reverses a payment joins the same saga, whatever he takes its amount to be by now.
  if (what == operation::reverse) of.amount.minor = 0;
  const auto id = what == operation::refund ? to_hex(hash128(of.payment_id + "/" + of.reference)) : of.payment_id;
  return sagas::to_saga(wallet_saga(what), id, of);
}

}  // namespace bv::processor
