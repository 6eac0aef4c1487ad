#include "actors/shop/commerce/rules/pricing/goods.hpp"

#include <bitvelocity/toolkit/rules.hpp>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/shop/commerce/views/offers.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::commerce {
namespace {

result<stock_view::stock_row> published(const std::string& sku, const runtime::context& about) {
  auto found = find_stock(about, sku);
  if (!found || !found->on_sale || !is_published(*found, about.now))
    return common::unknown("product_unknown", "the catalogue has no product " + sku, sku);
  return std::move(*found);
}

/// A claim holds its price beyond the sale's end. While a quota is being sold, nobody buys past it: so its units are there.
result<void> apply_sale(goods& wanted, const runtime::context& about) {
  const auto sales = sales_of(about.known, about.self.tenant(), wanted.sku);
  const offers::sale_row* unclaimed = nullptr;
  for (const auto& one : sales) {
    const auto held = one.plan.quota == 0 ? std::nullopt : find_hold(about, one.id, about.self.id());
    const bool claimed = held && about.now < held->expires_at && wanted.quantity <= held->quantity;
    const bool for_all = one.plan.quota == 0 && is_running(one, about.now);
    if ((claimed || for_all) && one.plan.price.currency == wanted.unit_price.currency) {
      wanted.unit_price = one.plan.price;
      wanted.sale = one.id;
      wanted.claimed = claimed;
      return {};
    }
    if (one.plan.quota > 0 && is_running(one, about.now)) unclaimed = &one;
  }
  if (!unclaimed) return {};
  return common::rejected("claim_needed",
                          wanted.sku + " is in sale " + unclaimed->id + " at " + to_text(unclaimed->plan.price) +
                              ": claim " + std::to_string(wanted.quantity) + " there first",
                          wanted.sku);
}

}  // namespace

result<goods> offered(const std::string& sku, std::uint32_t quantity, std::string_view currency,
                      std::string_view language, const runtime::context& about) {
  BV_ASSIGN(auto row, published(sku, about));
  constexpr std::size_t name_characters_max = 200;
  goods wanted{{sku, std::string(common::beginning_of(name_in(row, language), name_characters_max)), quantity,
                price_in(row, currency).value_or(row.price)},
               std::move(row.category),
               std::move(row.tax_class),
               row.without_shipping ? 0 : row.weight_grams,
               units_for_sale(row)};
  wanted.without_shipping = row.without_shipping;
  BV_TRY(apply_sale(wanted, about));
  return wanted;
}

result<void> require_offered(const std::string& sku, const runtime::context& about) {
  BV_TRY(published(sku, about));
  return {};
}

}  // namespace bv::commerce
