// The seam between sagas and whoever moves money (docs/apps/payment-providers.md).
#pragma once

#include <bitvelocity/saga.hpp>
#include <bitvelocity/toolkit/service.hpp>
#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "actors/shared/processor/contracts/payment_processor.hpp"
#include "actors/shared/processor/payment_page.hpp"

namespace bv::processor {

/// The external service that sagas ask for money: mock.hpp is one.
inline constexpr std::string_view service_name = "payment-processor";

/// The saga that a provider starts with a `refund_report`. Its business ID must differ for each refund and status.
inline constexpr std::string_view refund_report_saga = "providers.book-refund";
/// The same for the refund of a top-up.
inline constexpr std::string_view top_up_refund_report_saga = "providers.book-top-up-refund";

/// Of a statement; the contract's.
inline constexpr std::size_t entries_per_page_max = 100;

inline sagas::call ask(const instruction& what) { return sagas::to_service(std::string(service_name), what); }

/// `payment_id` names what the money is for: all operations on it have the same.
inline sagas::call ask(operation what, const std::string& payment_id, const std::string& order_id,
                       const common::money& amount, std::string reference = {}) {
  return ask({what, payment_id, order_id, amount, std::move(reference)});
}

/// A page of what became of payments since then. `asker` is for the provider's log.
sagas::call ask_for_statement(const std::string& asker, timestamp since, const std::string& cursor,
                              purpose paid_for = purpose::order);

/// For calls that must take effect, such as a capture or a reversal. Only a rejection ends the attempts (the limit is
/// thousands of years away), so a saga outlasts any outage without an operator.
inline constexpr sagas::retry_policy until_answered =
    sagas::exponential_with_jitter(std::chrono::milliseconds{200}, 4'000'000'000U, std::chrono::minutes{5});

// --- Payment on the provider's page (docs/adr/0029-waiting-payments.md) ---

/// The rejection of `check_page` while the customer can still pay. Return it through runtime::retryable().
inline constexpr std::string_view page_pending = "payment_pending";
/// The signal that makes a saga check its page now. It proves nothing, so a duplicate or a late one is harmless.
inline constexpr std::string_view page_signal = "page-changed";
/// The saga that waits for an order's page. Its business ID is the order's.
inline constexpr std::string_view order_page_saga = "commerce.hosted-payment";

using common::page_grace;
using common::page_open_min;

/// The pauses between two checks of a page: short while the customer is probably still there.
inline constexpr sagas::retry_policy page_polling =
    sagas::linear_with_jitter(std::chrono::seconds{2}, until_answered.attempts_max, std::chrono::minutes{1});

/// For an authorization, for which a customer waits: an outage ends it within a minute.
inline constexpr sagas::retry_policy authorization_retry =
    sagas::exponential_with_jitter(std::chrono::milliseconds{200}, 8, std::chrono::seconds{3});

/// The ID of the saga to which a webhook sends `page_signal`. Any rejection of that signal can be ignored.
inline std::string page_saga_id(purpose paid_for, std::string_view payment_id) {
  return sagas::saga_id(paid_for == purpose::top_up ? "top-up" : order_page_saga, payment_id);
}

/// The saga that does for a wallet what the operation does for a card: "wallet-authorize".
std::string wallet_saga(operation what);
/// Wallets have no statement, and answer no authorization code.
sagas::call ask_wallet(operation what, wallet_instruction of);

}  // namespace bv::processor
