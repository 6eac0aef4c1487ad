// A product as a customer sees it. Its date, its sale, its stock and its pictures are judged when it is read.

#include <bitvelocity/toolkit/language.hpp>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/money.hpp>

#include "actors/shop/catalogue/views/views.hpp"
#include "actors/shop/commerce/views/offers.hpp"
#include "actors/shop/commerce/views/sale_index.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::catalogue {
namespace {

namespace product = commerce::product;
using commerce::all_of;

constexpr std::size_t variants_max = 250, pictures_of_product_max = 20;

result<browse::article_page> get_article(const browse::get_article& query, const runtime::asking& from,
                                         std::string_view tenant, const runtime::projection_view& view) {
  showing how{from, tenant, query.currency.value_or(""), query.language.value_or(""), pictures_of_product_max};
  const auto shown = [&](std::string_view id) -> result<std::optional<browse::article>> {
    BV_ASSIGN(const auto row, row_at<listing>(view, listing_key(tenant, id)));
    return row ? article_of(row->product, how) : std::nullopt;
  };
  const auto stock = commerce::find_stock(from, tenant, query.sku);
  BV_ASSIGN(auto asked_for, shown(stock ? stock->product_id : ""));
  if (!asked_for)
    return browse::unknown("product_unknown",
                           "no product " + query.sku + " is on offer" + (query.currency ? " in " + how.currency : ""));
  browse::article_page page{.article = *std::move(asked_for)};
  if (!page.article.family) return page;

  how.pictures_max = 1;
  BV_ASSIGN(const auto members,
            common::read_index(view, {family_prefix(tenant, *page.article.family)}, std::nullopt, variants_max));
  for (const auto& member : members) {
    BV_ASSIGN(auto variant, shown(member.value));
    if (!variant) continue;
    variant->description.clear();
    variant->attributes.clear();
    page.variants.push_back(*std::move(variant));
  }
  return page;
}

}  // namespace

std::optional<browse::article> article_of(const product::state& one, const showing& how) {
  const auto price = common::price_in(how.currency, one.price, all_of(one.details, &product::details::prices));
  if (!price || !commerce::is_published(one.details, how.to.now)) return std::nullopt;
  const auto stock = commerce::find_stock(how.to, how.tenant, one.sku);
  const auto translations = all_of(one.details, &product::details::translations);
  browse::article shown{.id = one.id,
                        .sku = one.sku,
                        .name = common::translated(one.name, translations, &product::translation::name, how.language),
                        .description = common::translated(one.description, translations,
                                                          &product::translation::description, how.language),
                        .category = one.category,
                        .price = *price,
                        .in_stock = stock && commerce::units_for_sale(*stock) > 0};
  const auto sale =
      how.to.known ? commerce::sale_price_of(*how.to.known, how.tenant, one.sku, how.to.now) : std::nullopt;
  if (sale && sale->price.currency == price->currency) {
    shown.regular_price = std::exchange(shown.price, sale->price);
    shown.until = sale->until;
  } else {
    shown.regular_price = commerce::shown_compare_at_price(one.details, *price);
  }
  if (!one.details) return shown;
  shown.family = one.details->family;
  if (one.details->options) shown.options = *one.details->options;
  if (one.details->attributes) shown.attributes = *one.details->attributes;
  for (const auto& id : all_of(one.details, &product::details::pictures)) {
    if (shown.pictures.size() == how.pictures_max) break;
    if (auto picture = how.to.find<picture_view::shown_picture>(picture_view_name, picture_key(how.tenant, id)))
      shown.pictures.push_back(*std::move(picture));
  }
  return shown;
}

std::unique_ptr<runtime::query_handler> make_get_article(common::view_handle listings) {
  return std::make_unique<common::query_of<browse::get_article, browse::article_page>>(std::move(listings),
                                                                                       get_article);
}

}  // namespace bv::catalogue
