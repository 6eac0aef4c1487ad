// A payer's earlier payments, as far as features need them. A cart keeps its customer's history, and the read model
// `bv_fraud` keeps that of a wallet.
#pragma once

#include <cstddef>
#include <string_view>

#include "actors/shared/risk/contracts/bv_risk.hpp"

namespace bv::risk {

inline constexpr std::size_t recent_attempts_max = 20;

attempt attempt_of(const assessment& assessed);

void add_attempt(history& earlier, const assessment& assessed);

/// No effect unless a recent payment was assessed at that time.
void mark_failed(history& earlier, timestamp assessed_at);

}  // namespace bv::risk
