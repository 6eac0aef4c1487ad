#include "actors/shop/commerce/rules/pricing/discounts.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <numeric>

#include "actors/shop/commerce/rules/pricing/shares.hpp"
#include "actors/shop/commerce/views/offers.hpp"

namespace bv::commerce {
namespace {

using promotion::kind;
using amounts = std::vector<std::int64_t>;

/// The counts are advice: the promotion itself decides, in the checkout.
result<offers::promotion_row> usable(const std::string& code, std::span<const goods> bought,
                                     const runtime::context& about) {
  auto found = find_promotion(about, code);
  if (!found || about.now < found->offer.from || has_ended(found->offer, about.now))
    return common::unknown("coupon_unknown", "there is no coupon " + code + " at this time", code);
  const auto& offer = found->offer;
  if (offer.uses_max > 0 && found->used >= offer.uses_max)
    return common::rejected("coupon_used_up", "coupon " + code + " is used up", code);
  if (offer.uses_per_customer_max > 0 && uses_by(about, code, about.self.id()) >= offer.uses_per_customer_max)
    return common::rejected("coupon_used_up", "you have used coupon " + code + " the maximum number of times", code);
  if (const auto why = misfit(offer, bought); !why.empty())
    return common::rejected("coupon_unfit", "coupon " + code + " " + why, code);
  return std::move(*found);
}

/// Of all its units together the cheapest are free.
amounts free_units(const promotion::offer& offer, std::span<const goods> bought, const amounts& left) {
  std::vector<std::size_t> cheapest_first;
  std::uint32_t units = 0;
  for (std::size_t at = 0; at < bought.size(); ++at)
    if (covers(offer, bought[at])) cheapest_first.push_back(at), units += bought[at].quantity;
  std::ranges::stable_sort(cheapest_first, {}, [&](auto at) { return bought[at].unit_price.minor; });
  amounts off(bought.size());
  auto free = units / offer.take * (offer.take - offer.pay);
  for (const auto at : cheapest_first) {
    const auto here = std::min(free, bought[at].quantity);
    off[at] = std::min(left[at], bought[at].unit_price.minor * here);
    free -= here;
  }
  return off;
}

/// Returns how much it took.
std::int64_t take_off(bill& to_pay, std::span<const goods> bought, const promotion::offer& offer) {
  if (offer.kind == kind::free_shipping) {
    if (!to_pay.shipping) return 0;
    to_pay.shipping->discount_minor = to_pay.shipping->price_minor;
    return std::exchange(to_pay.shipping->total_minor, 0);
  }
  amounts left;
  left.reserve(bought.size());
  for (const auto& one : bought) left.push_back(covers(offer, one) ? to_pay.lines.find(one.sku)->total_minor : 0);
  const auto all = std::accumulate(left.begin(), left.end(), std::int64_t{0});
  const auto off = offer.kind == kind::take_and_pay ? free_units(offer, bought, left)
                   : offer.kind == kind::percent    ? shares_of(part_of(all, offer.percent, 100), left)
                                                    : shares_of(std::min(all, offer.amount->minor), left);
  auto next = off.begin();
  for (auto& one : to_pay.lines) {
    one.discount_minor += *next;
    one.total_minor -= *next++;
  }
  return std::accumulate(off.begin(), off.end(), std::int64_t{0});
}

}  // namespace

bool covers(const promotion::offer& offer, const goods& some) {
  if (!some.sale.empty() && !offer.combines) return false;
  return (offer.skus.empty() && offer.categories.empty()) || std::ranges::count(offer.skus, some.sku) > 0 ||
         std::ranges::any_of(offer.categories,
                             [&](const auto& one) { return common::is_in_category(some.category, one); });
}

std::string misfit(const promotion::offer& offer, std::span<const goods> bought) {
  std::int64_t worth = 0;
  std::uint32_t units = 0;
  for (const auto& one : bought)
    if (covers(offer, one)) worth += one.worth_minor(), units += one.quantity;
  if (units == 0) return "does not apply to these goods";
  for (const auto* named : {&offer.amount, &offer.minimum})
    if (*named && (*named)->currency != bought.front().unit_price.currency)
      return "is for orders in " + (*named)->currency;
  if (offer.minimum && worth < offer.minimum->minor) return "needs goods worth " + to_text(*offer.minimum);
  if (offer.kind == kind::take_and_pay && units < offer.take) return "needs " + std::to_string(offer.take) + " units";
  return {};
}

result<std::vector<promotions>> choices_of(std::span<const std::string> coupons, std::span<const goods> bought,
                                           const runtime::context& about) {
  std::vector<promotions> choices(1);
  for (const auto& code : coupons) {
    BV_ASSIGN(auto typed, usable(code, bought, about));
    if (!typed.offer.combines && coupons.size() > 1)
      return common::rejected("coupons_clash", "coupon " + code + " cannot be combined with other promotions", code);
    choices.front().push_back(std::move(typed));
    if (!choices.front().back().offer.combines) return choices;
  }
  for (const auto& code : automatic_codes(about)) {
    if (std::ranges::count(coupons, code) > 0) continue;
    auto one = usable(code, bought, about);
    if (one && one->offer.combines)
      choices.front().push_back(*std::move(one));
    else if (one && coupons.empty())
      choices.push_back({*std::move(one)});
  }
  return choices;
}

void add_discounts(bill& to_pay, std::span<const goods> bought, const promotions& all) {
  const auto rank = [](const auto& one) { return std::pair(one.offer.kind != kind::take_and_pay, one.offer.kind); };
  promotions sorted;
  if (!std::ranges::is_sorted(all, {}, rank)) {
    sorted = all;
    std::ranges::stable_sort(sorted, {}, rank);
  }
  for (const auto& [id, offer, _] : sorted.empty() ? all : sorted)
    if (const auto taken = take_off(to_pay, bought, offer); taken > 0)
      to_pay.discounts.push_back({id, offer.name, taken, offer.uses_max > 0 || offer.uses_per_customer_max > 0});
}

}  // namespace bv::commerce
