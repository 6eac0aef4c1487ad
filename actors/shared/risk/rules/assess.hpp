// Scores a payment within the decision that accepts it. The decision records the assessment with its features, and
// training reads those records, so there is no second computation that could differ (docs/adr/0054-fraud-scoring.md).
#pragma once

#include <bitvelocity/aggregate.hpp>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/shared/risk/contracts/bv_risk.hpp"
#include "actors/shared/risk/contracts/fraud_policy.hpp"

namespace bv::risk {

/// The read model of the domain `fraud`, and its tables that decisions look into.
inline constexpr std::string_view fraud_view_name = "bv_fraud";
inline constexpr char policy_table = 'p';  ///< <tenant>/<subject>: a `policy`, while scoring is on
inline constexpr char party_table = 'c';   ///< <tenant>/<customer or account>: a `party`

/// The names of an assessment's `values`. Stored assessments depend on the order, so only append.
std::span<const std::string_view> feature_names(subject scored);

/// An assessment's `values` for training. Older nodes counted a currency without a rate as dollars, and the amount
/// features that they recorded for one are returned as missing.
std::vector<double> training_values(const assessment& assessed);

/// Whether the amount features were recorded as missing, because the payment's currency had no exchange rate.
bool lacked_rate(const assessment& assessed);

/// The ID of an assessment, which is also a valid entity ID. `kind` is "order", "payment" or "transfer".
std::string assessment_id(std::string_view kind, std::string_view id);

/// Nothing while scoring is off.
std::optional<fraud_policy::policy> find_policy(const runtime::context& ctx, subject scored);

struct verdict {
  assessment assessed;
  std::optional<screening> screened = {};  ///< absent if the payment is allowed
};

struct order_traits {
  bool is_guest = false, countries_differ = false, is_discounted = false, pays_by_wallet = false;
  std::uint32_t units = 0;
};

/// `payment` has its ID, payer, destination and amount. `earlier` are the customer's checkouts.
verdict assess_checkout(const fraud_policy::policy& policy, assessment payment, const order_traits& order,
                        const history& earlier, const runtime::context& ctx);

/// `payee` owns the account that `payment.destination` names.
verdict assess_wallet_payment(const fraud_policy::policy& policy, assessment payment, std::string_view payee,
                              bool to_merchant, const runtime::context& ctx);

}  // namespace bv::risk
