// Queries that help to get tax right: the regions of a country, and mistakes in the store settings.

#include <algorithm>
#include <bitvelocity/toolkit/listing.hpp>
#include <set>

#include "actors/shop/commerce/contracts/desk.hpp"
#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/rules/pricing/regions.hpp"
#include "actors/shop/commerce/rules/pricing/taxes.hpp"
#include "actors/shop/commerce/views/offers.hpp"
#include "actors/shop/commerce/views/queries.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::commerce {
namespace {

constexpr std::size_t tax_check_products_max = 200'000;
constexpr std::size_t tax_warnings_max = 100;

result<desk::region_list> list_country_regions(const desk::country_regions& query, const runtime::asking& from,
                                               std::string_view tenant, const runtime::projection_view&) {
  auto country = as_code(query.country.value_or(""));
  if (const auto terms = country.empty() && from.known ? find_terms(*from.known, tenant) : nullptr)
    country = terms->seller.country;
  desk::region_list list;
  for (const auto& region : regions_of(country))
    list.items.push_back({std::string(region.code), std::string(region.name()), std::string(region.parent)});
  return list;
}

std::string place_name(const shop::tax_rate& rate) {
  return rate.country + (rate.region.empty() ? "" : "-" + rate.region) +
         (rate.postal_prefix.empty() ? "" : " (postal codes " + rate.postal_prefix + "…)");
}

/// Each place whose standard rate taxes goods of a class that has rates elsewhere. A rate of 0 overcharges nobody.
std::vector<std::string> places_that_override(const shop::terms& terms, const std::string& tax_class) {
  std::vector<std::string> places;
  for (const auto& standard : terms.tax_rates) {
    if (!standard.tax_class.empty() || is_same_percent(standard.percent, "0")) continue;
    const auto is_own_rate = [&](const shop::tax_rate& rate) {
      return rate.country == standard.country && rate.region == standard.region &&
             rate.postal_prefix == standard.postal_prefix && as_code(rate.tax_class) == as_code(tax_class);
    };
    if (std::ranges::none_of(terms.tax_rates, is_own_rate))
      places.push_back(place_name(standard) + " (" + standard.percent + " %)");
  }
  return places;
}

result<desk::tax_warnings> find_tax_warnings(const desk::check_tax_settings&, const runtime::asking& from,
                                             std::string_view tenant, const runtime::projection_view& view) {
  const auto terms = from.known ? find_terms(*from.known, tenant) : nullptr;
  desk::tax_warnings found;
  if (!terms || terms->tax_rates.empty()) return found;
  const auto warn = [&](std::string text) {
    if (found.warnings.size() < tax_warnings_max) found.warnings.push_back(std::move(text));
  };
  std::set<std::string> classes_seen{"", as_code(tax_free_class)}, classes_with_rates;
  for (const auto& rate : terms->tax_rates) {
    classes_with_rates.insert(as_code(rate.tax_class));
    if (!rate.region.empty() && !find_region(rate.country, rate.region))
      warn(rate.country + " has no region '" + rate.region + "', so its rate applies only to addresses with exactly " +
           "this spelling. Use an ISO 3166-2 code or name.");
  }
  const auto check_class = [&](const std::string& tax_class, const std::string& user) {
    if (found.warnings.size() >= tax_warnings_max || !classes_seen.insert(as_code(tax_class)).second) return;
    if (!classes_with_rates.contains(as_code(tax_class)))
      return warn("The tax class '" + tax_class + "' has no rate, so the standard rate applies. It is used by " + user +
                  ".");
    const auto subject = "The tax class '" + tax_class + "' has no rate for ";
    const auto consequence = ", so the standard rate applies there. It is used by " + user + ".";
    for (const auto& place : places_that_override(*terms, tax_class)) warn((subject + place).append(consequence));
  };
  if (!terms->shipping_tax_follows_goods)
    for (const auto& method : terms->shipping) check_class(method.tax_class, "the shipping method " + method.id);
  const auto prefix = stock_key(tenant, "");
  std::size_t products = 0;
  result<void> decoded;
  BV_TRY(view.scan(prefix, common::after_all(prefix), false, [&](bytes_view, bytes_view value) {
    stock_view::stock_row row;
    decoded = decode(value, row);
    if (decoded && row.on_sale) check_class(row.tax_class, "the product " + row.sku);
    return decoded.has_value() && ++products < tax_check_products_max;
  }));
  BV_TRY(decoded);
  if (products == tax_check_products_max)
    warn("Only the first " + std::to_string(tax_check_products_max) + " products were checked.");
  return found;
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_country_regions(view_handle view) {
  return std::make_unique<common::query_of<desk::country_regions, desk::region_list>>(std::move(view),
                                                                                      list_country_regions);
}

std::unique_ptr<runtime::query_handler> make_check_tax_settings(view_handle view) {
  return std::make_unique<common::query_of<desk::check_tax_settings, desk::tax_warnings>>(std::move(view),
                                                                                          find_tax_warnings);
}

}  // namespace bv::commerce
