#include "actors/wallet/rules/payment_risk.hpp"

#include <utility>

#include "actors/wallet/views/accounts.hpp"

namespace bv::payments {

std::optional<risk::verdict> assess_payment(payment_route route, const std::string& id, const std::string& from,
                                            const std::string& to, const common::money& amount,
                                            const runtime::context& ctx) {
  const auto policy = risk::find_policy(ctx, risk::subject::wallet);
  if (!policy) return std::nullopt;
  const auto payee = find_account(ctx, to).value_or(statement::account_row{});
  // Only the IDs of intents are unique among all accounts.
  risk::assessment checked{.id = route == payment_route::intent ? risk::assessment_id("payment", id)
                                                                : risk::assessment_id("transfer", from + "." + id),
                           .payer = from,
                           .destination = to,
                           .amount = amount};
  return risk::assess_wallet_payment(*policy, std::move(checked), payee.owner, payee.kind == account::kind::merchant,
                                     ctx);
}

}  // namespace bv::payments
