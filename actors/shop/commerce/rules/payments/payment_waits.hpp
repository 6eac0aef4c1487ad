// The part of a payment that waits for the customer: the provider's page, and bank transfers.
#pragma once

#include <bitvelocity/aggregate.hpp>
#include <cstdint>
#include <vector>

#include "actors/shop/commerce/contracts/payment.hpp"

namespace bv::commerce::payment {

result<std::vector<event>> on(const state& current, const await_customer& cmd, const runtime::context& ctx);
result<std::vector<event>> on(const state& current, const receive_transfer& cmd, const runtime::context& ctx);
result<std::vector<event>> on(const state& current, const repay_transfer& cmd, const runtime::context& ctx);
result<std::vector<event>> on(const state& current, const skip_provider& cmd, const runtime::context& ctx);

void apply(state& current, const customer_awaited& evt);
void apply(state& current, const transfer_received& evt);
void apply(state& current, const transfer_repaid& evt);

/// Updates the fields that follow from the status and the refunds. Call it after every event.
void refresh_waits(state& current);

/// How much of a received bank transfer belongs to the customer, in minor units.
std::int64_t transfer_owed_back(status now, std::int64_t amount_minor, std::int64_t refunded_minor);

}  // namespace bv::commerce::payment
