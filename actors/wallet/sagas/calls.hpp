// What the sagas of payments have in common.
#pragma once

#include <bitvelocity/saga.hpp>
#include <cstdint>
#include <string>
#include <string_view>

#include "actors/shared/processor/calls.hpp"
#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/barcode.hpp"
#include "actors/wallet/contracts/intent.hpp"
#include "actors/wallet/contracts/movement.hpp"
#include "actors/wallet/payments.hpp"
#include "actors/wallet/sagas/payments_sagas.hpp"

namespace bv::payments_sagas {

namespace account = payments::account;
namespace barcode = payments::barcode;
namespace intent = payments::intent;

using sagas::call;
using sagas::story;
using sagas::to;

/// What a saga waits for: a person's yes, and the processor's.
inline constexpr std::string_view approved_signal = "approved", confirmed_signal = "confirmed";

inline constexpr std::string_view withdrawal_saga = "payments.book-withdrawal";

/// Longer than any of them waits before it sends. If an outage of all nodes outlasts it, the saga is compensated.
inline constexpr std::uint32_t held_for_s = 30 * 24 * 3600;

/// Why it is undone, for whoever asked for it. Never empty, and within the contracts' bounds.
inline std::string reason_of(const story& so_far) {
  constexpr std::size_t size_bytes_max = 200;
  auto reason = so_far.reason();
  return reason.empty() ? "not_possible" : reason.substr(0, size_bytes_max);
}

/// The platform's accounts are opened by the first who needs them.
inline call open_for_platform(account::kind what, const std::string& id, const std::string& currency) {
  return to<account::contract>(id, account::establish{what, id, currency});
}

/// For what sagas ask of an account. Many of them may be under way,
/// and this one waits for its turn: it asks again until its deadline.
inline constexpr sagas::retry_policy until_its_turn =
    sagas::exponential_with_jitter(std::chrono::milliseconds{100}, 100'000, std::chrono::seconds{5});
inline constexpr duration waits_at_most = std::chrono::minutes{2};

}  // namespace bv::payments_sagas
