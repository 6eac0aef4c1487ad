#include "actors/shop/commerce/rules/payments/payment_methods.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>
#include <chrono>

#include "actors/shared/processor/payment_page.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "actors/shop/commerce/views/offers.hpp"

namespace bv::commerce {
namespace {

std::optional<bank_transfer_terms> offered_bank_transfer(const runtime::context& about) {
  const auto terms = find_terms(about.known, about.self.tenant());
  return terms ? terms->bank_transfer : std::nullopt;
}

duration hosted_page_period(const runtime::context& about) {
  return std::clamp<duration>(std::chrono::minutes{rules_of(about).payment_minutes}, common::page_open_min,
                              common::page_open_max);
}

}  // namespace

result<std::optional<payment_wait>> wait_for_method(const std::optional<means>& method, const runtime::context& about) {
  if (!method || (!method->hosted && method->provider != provider::bank_transfer)) return std::nullopt;
  if (method->hosted && (method->provider != provider::card || !method->token.empty()))
    return common::rejected("payment_method_unavailable", "the provider's page is only for a card without a token",
                            "checkout.payWith.hosted");
  if (runtime::cluster_is_below(about.known, runtime::level_after_0_2))
    return failure(error_kind::unavailable, "cluster_upgrading",
                   "this payment method is available after every node is upgraded; nothing was done");
  if (method->hosted) return payment_wait{about.now + hosted_page_period(about), std::nullopt};
  const auto offered = offered_bank_transfer(about);
  if (!offered)
    return common::rejected("payment_method_unavailable", "the shop does not accept bank transfers",
                            "checkout.payWith.provider");
  return payment_wait{about.now + std::chrono::days{offered->days}, offered->account};
}

timestamp unpaid_expiry(const std::optional<means>& method, const runtime::context& about) {
  if (method && method->hosted) return about.now + hosted_page_period(about) + common::page_grace;
  if (!method || method->provider != provider::bank_transfer)
    return about.now + std::chrono::minutes{rules_of(about).payment_minutes};
  const auto days = offered_bank_transfer(about).value_or(bank_transfer_terms{}).days;
  return about.now + std::chrono::days{days} + common::page_grace;
}

}  // namespace bv::commerce
