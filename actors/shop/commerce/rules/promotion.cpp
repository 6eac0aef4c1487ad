// A promotion. Carts price by what a read model says of it; whether a use is left is decided here, by one actor.

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/money.hpp>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/promotion.hpp"
#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/rules/pricing/promotion_uses.hpp"
#include "actors/shop/commerce/views/offers.hpp"

namespace bv::commerce::promotion {
namespace {

using decision = result<std::vector<event>>;

/// Uses that are remembered, so that they can be given back.
constexpr std::uint32_t uses_kept_max = 1'000'000;

/// Empty: nothing.
std::string fault_of(const offer& wish) {
  if (wish.kind == kind::percent && wish.percent == 0) return "specify the percentage";
  if (wish.kind == kind::amount && !wish.amount) return "specify the amount";
  if (wish.kind == kind::take_and_pay && (wish.pay == 0 || wish.take <= wish.pay))
    return "specify take and a smaller pay, such as 3 and 2";
  for (const auto* named : {&wish.amount, &wish.minimum})
    if (*named && ((*named)->minor <= 0 || !common::find_currency((*named)->currency)))
      return "an amount must be positive and in a known currency";
  return wish.until != timestamp{} && wish.until <= wish.from ? "the promotion ends before it begins" : "";
}

decision on(const state& now, const offer& wish, const runtime::context& about) {
  if (const auto fault = fault_of(wish); !fault.empty()) return malformed("offer_unsound", fault);
  const auto code = as_code(about.self.id());
  if (const auto other = find_promotion(about, code); other && other->id != about.self.id())
    return rejected("code_taken", "promotion " + other->id + " has this code");
  if (const auto others = automatic_codes(about);
      wish.automatic && others.size() >= automatic_promotions_max && std::ranges::count(others, code) == 0)
    return rejected("too_many_promotions", "at most " + std::to_string(automatic_promotions_max) +
                                               " automatic promotions are allowed; withdraw one");
  if (now.offer == wish) return std::vector<event>{};
  return std::vector<event>{offered{wish, about.now}};
}

decision on(const state& now, const withdraw&, const runtime::context& about) {
  if (!now.offer || (has_ended(*now.offer, about.now) && !now.offer->automatic)) return std::vector<event>{};
  return std::vector<event>{withdrawn{about.now}};
}

std::uint32_t uses_of(const state& now, const std::string& customer) {
  const auto* const found = now.users.find(customer);
  return found ? found->uses : 0;
}

/// Its time does not count here: the cart has been promised it.
decision on(const state& now, const redeem& wish, const runtime::context& about) {
  if (now.uses.find(wish.order_id)) return std::vector<event>{};
  const auto limit = [&](std::uint32_t offer::*which) {
    return now.offer && (*now.offer).*which > 0 ? (*now.offer).*which : uses_kept_max;
  };
  const auto fingerprint = now.offer && is_counted_by_email(*now.offer) ? wish.email_fingerprint : "";
  const auto own_uses = std::max(uses_of(now, wish.customer), uses_of(now, email_user(fingerprint)));
  const bool used_up = now.used >= limit(&offer::uses_max) || own_uses >= limit(&offer::uses_per_customer_max);
  if (used_up && !mutated("coupon-limit-unchecked"))
    return rejected("coupon_used_up", "coupon " + std::string(about.self.id()) + " is used up");
  return std::vector<event>{redeemed{wish.order_id, wish.customer, about.now, fingerprint}};
}

decision on(const state& now, const give_back& wish, const runtime::context& about) {
  const auto* const used = now.uses.find(wish.order_id);
  if (!used) return std::vector<event>{};
  return std::vector<event>{given_back{used->order_id, used->customer, about.now, used->email_fingerprint}};
}

void apply(state& now, const offered& fact) { now.offer = fact.offer; }
void apply(state& now, const withdrawn& fact) { end(*now.offer, fact.at); }
void apply(state& now, const redeemed& fact) {
  ++now.used;
  now.uses.put({fact.order_id, fact.customer, fact.email_fingerprint});
  for (const auto& user : users_of(fact)) now.users.put({user, uses_of(now, user) + 1});
}
void apply(state& now, const given_back& fact) {
  --now.used;
  now.uses.erase(fact.order_id);
  // A snapshot that the previous version wrote lacks the counts by e-mail address.
  for (const auto& user : users_of(fact))
    if (auto* const counted = now.users.find(user); counted && --counted->uses == 0) now.users.erase(user);
}

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::commerce::promotion

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_promotion() {
  return std::make_unique<runtime::typed_aggregate<promotion::contract>>();
}
