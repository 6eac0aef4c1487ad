// The seam between sagas and whoever moves money (docs/apps/payment-providers.md).
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/schema/sagas/payment_processor.hpp"
#include "sagas/engine/call.hpp"

namespace bv::processor {

/// The external service that sagas ask for money: mock.hpp is one.
inline constexpr std::string_view service_name = "payment-processor";

/// Of a statement; the contract's.
inline constexpr std::size_t entries_per_page_max = 100;

inline sagas::call ask(const instruction& what) { return sagas::to_service(std::string(service_name), what); }

/// `payment_id` names what the money is for: all operations on it have the same.
inline sagas::call ask(operation what, const std::string& payment_id, const std::string& order_id,
                       const common::money& amount, std::string reference = {}) {
  return ask({what, payment_id, order_id, amount, std::move(reference)});
}

/// A page of what became of payments since then. `asker` is for the provider's log.
sagas::call ask_for_statement(const std::string& asker, timestamp since, const std::string& cursor);

/// The saga that does for a wallet what the operation does for a card: "wallet-authorize".
std::string wallet_saga(operation what);
/// Wallets have no statement, and answer no authorization code.
sagas::call ask_wallet(operation what, wallet_instruction of);

}  // namespace bv::processor
