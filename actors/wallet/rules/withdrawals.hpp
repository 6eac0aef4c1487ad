// What the provider takes back of a top-up, in a dispute or a refund, leaves the wallet too. The wallet goes below 0 if
// the money is already spent, and later credits pay that debt first.
#pragma once

#include <bitvelocity/aggregate.hpp>
#include <vector>

#include "actors/wallet/contracts/intent.hpp"

namespace bv::payments::intent {

result<std::vector<event>> on(const state& current, const record_withdrawal& cmd, const runtime::context& ctx);
void apply(state& current, const withdrawal_recorded& evt);

}  // namespace bv::payments::intent
