// The shop's terms. Their codes are stored as they are compared, so that no order has to tidy them.

#include <algorithm>
#include <bitvelocity/toolkit/calendar.hpp>
#include <bitvelocity/toolkit/language.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <map>
#include <tuple>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/shop.hpp"
#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/rules/pricing/regions.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "actors/shop/commerce/views/offers.hpp"

namespace bv::commerce::shop {
namespace {

using decision = result<std::vector<event>>;

result<void> require(bool sound, const std::string& otherwise, const std::string& where) {
  return sound ? result<void>() : malformed("terms_unsound", otherwise, "setUp." + where);
}

result<void> tidy_country(std::string& code, const std::string& where) {
  code = as_code(code.substr(0, 8));
  return require(common::is_country(code), "there is no country '" + code + "'", where);
}

/// An unknown spelling that is already stored stays valid, so that the other settings can still be changed.
result<void> require_region(const tax_rate& rate, const state& now, const std::string& where) {
  const auto same_region = [&](const tax_rate& stored) {
    return stored.country == rate.country && stored.region == rate.region;
  };
  return require(rate.region.empty() || find_region(rate.country, rate.region) != nullptr ||
                     (now.terms && std::ranges::any_of(now.terms->tax_rates, same_region)),
                 rate.country + " has no region '" + rate.region + "'; " + region_hint(rate.country),
                 where + ".region");
}

result<void> tidy(std::vector<tax_rate>& rates, const state& now) {
  // Earlier versions needed one rate for each spelling, so only duplicates that disagree are rejected.
  std::map<std::tuple<std::string, std::string, std::string, std::string>, std::string> percent_by_case;
  for (auto& one : rates) {
    const auto where = "taxRates[" + std::to_string(&one - rates.data()) + "]";
    BV_TRY(tidy_country(one.country, where + ".country"));
    one.region = region_code(one.country, one.region);
    BV_TRY(require_region(one, now, where));
    one.postal_prefix = as_postal_prefix(one.postal_prefix);
    const auto first =
        percent_by_case.try_emplace({one.country, one.region, one.postal_prefix, as_code(one.tax_class)}, one.percent);
    BV_TRY(require(first.first->second == one.percent, "a rate for this region and tax class already exists", where));
  }
  return {};
}

result<void> tidy(shipping_rate& rate, const std::string& where, const runtime::context& about) {
  for (auto& one : rate.countries) BV_TRY(tidy_country(one, where + ".countries"));
  for (auto& one : rate.postal_prefixes) one = as_postal_prefix(one);
  const auto& [minor, currency] = rate.price;
  BV_TRY(require(common::find_currency(currency).has_value(), "there is no currency " + currency, where + ".price"));
  return require(minor >= 0 && minor <= price_max_minor(about, currency),
                 "the price must be between 0 and the maximum product price", where + ".price");
}

decision on(const state& now, terms wish, const runtime::context& about) {
  if (about.self.id() != the_shop) return unknown("shop_unknown", "the shop's id must be " + std::string(the_shop));
  BV_TRY(tidy_country(wish.seller.country, "seller.country"));
  if (wish.seller.time_zone.empty()) wish.seller.time_zone = "UTC";
  BV_TRY(require(common::is_time_zone(wish.seller.time_zone),
                 "there is no time zone '" + wish.seller.time_zone + "'; use a name such as Europe/Berlin",
                 "seller.timeZone"));
  BV_TRY(tidy(wish.tax_rates, now));
  for (auto& method : wish.shipping)
    for (auto& rate : method.rates) BV_TRY(tidy(rate, "shipping[" + method.id + "].rates", about));
  if (now.terms == wish) return std::vector<event>{};
  return std::vector<event>{terms_set{std::move(wish), about.now}};
}

decision on(const state& now, const drop_terms&, const runtime::context& about) {
  return now.terms ? std::vector<event>{terms_dropped{about.now}} : std::vector<event>{};
}

void apply(state& now, const terms_set& fact) { now.terms = fact.terms; }
void apply(state& now, const terms_dropped&) { now.terms.reset(); }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::commerce::shop

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_shop() {
  return std::make_unique<runtime::typed_aggregate<shop::contract>>();
}
