#include "actors/shared/risk/contracts/fraud_policy.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/risk_aggregates.hpp"
#include "actors/shared/risk/contracts/bv_risk.hpp"

namespace bv::risk::fraud_policy {
namespace {

constexpr double per_dollar_min = 1e-6, per_dollar_max = 1e9;

result<void> check_rates(const std::vector<exchange_rate>& rates) {
  for (const auto& rate : rates) {
    const auto invalid = [&](const char* why) {
      return malformed("fraud_policy_invalid", "the rate of " + rate.currency + why, "enable.rates");
    };
    if (!common::find_currency(rate.currency)) return invalid(" needs an ISO 4217 code, such as HUF");
    if (std::ranges::count(rates, rate.currency, &exchange_rate::currency) > 1) return invalid(" is listed twice");
    const bool is_in_range = per_dollar_min <= rate.per_dollar && rate.per_dollar <= per_dollar_max;
    if (!is_in_range) return invalid(" must be from 0.000001 to 1,000,000,000");
  }
  return {};
}

}  // namespace

result<std::vector<event>> decide(const state& current, const policy& cmd, const runtime::context& ctx) {
  if (const auto id = ctx.self.id(); id != to_string(subject::checkout) && id != to_string(subject::wallet))
    return malformed("fraud_policy_invalid", "the policy's ID must be `checkout` or `wallet`", "id");
  const bool is_ordered = 0 <= cmd.review_above && cmd.review_above <= cmd.decline_above && cmd.decline_above <= 1;
  if (!is_ordered)
    return malformed("fraud_policy_invalid", "the thresholds must satisfy 0 <= reviewAbove <= declineAbove <= 1",
                     "enable.reviewAbove");
  BV_TRY(check_rates(cmd.rates));
  // Without a policy no decision writes an assessment, which version 0.2.0 could not read.
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  if (!cmd.rates.empty()) BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  if (current.policy == cmd) return std::vector<event>{};
  return std::vector<event>{enabled{cmd}};
}

result<std::vector<event>> decide(const state& current, const disable& /*cmd*/, const runtime::context& /*ctx*/) {
  return current.policy ? std::vector<event>{disabled{}} : std::vector<event>{};
}

void evolve(state& current, const enabled& evt) { current.policy = evt.policy; }
void evolve(state& current, const disabled& /*evt*/) { current.policy.reset(); }

}  // namespace bv::risk::fraud_policy

std::unique_ptr<bv::runtime::aggregate_type> bv::risk::make_fraud_policy() {
  return std::make_unique<runtime::typed_aggregate<fraud_policy::contract>>();
}
