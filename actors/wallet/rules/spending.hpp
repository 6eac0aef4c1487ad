#pragma once

#include <bitvelocity/aggregate.hpp>
#include <string_view>

#include "actors/wallet/contracts/account.hpp"

namespace bv::payments {

/// Whether the account may send that much now, and so often. What is held will be sent, so
/// it counts as if it was. Errors: `above_limit`, `too_many_transfers`, `approval_needed`.
result<void> require_within_limits(const account::state& now, const common::money& amount,
                                   const runtime::context& about);

/// Adds what has left the account to the sums of its day, month and minute.
void count_spent(account::spent& so_far, std::int64_t minor, timestamp at);

}  // namespace bv::payments
