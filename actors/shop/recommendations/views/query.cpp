// The index knows only SKUs. Whether a product can be bought is looked up for each request, so it is never out of date.

#include "actors/shop/recommendations/views/query.hpp"

#include <bitvelocity/view.hpp>
#include <set>

#include "actors/shared/experiments/contracts/assignment.hpp"
#include "actors/shop/catalogue/views/views.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"
#include "actors/shop/recommendations/views/order_log.hpp"

namespace bv::recommendations {
namespace {

constexpr std::string_view experiment_id = "recommendations";

std::optional<catalogue::browse::article> published_article(std::string_view sku, const catalogue::showing& shown) {
  const auto stock = commerce::find_stock(shown.to, shown.tenant, sku);
  if (!stock) return std::nullopt;
  const auto row = shown.to.find<catalogue::listing>(catalogue::listings_name,
                                                     catalogue::listing_key(shown.tenant, stock->product_id));
  return row ? catalogue::article_of(row->product, shown) : std::nullopt;
}

std::vector<lists::bv_recommendation> available_items(const std::vector<suggestion>& suggestions,
                                                      const std::vector<std::string>& given_skus, std::size_t limit,
                                                      const catalogue::showing& shown) {
  std::set<std::string> families;
  for (const auto& sku : given_skus)
    if (const auto given = published_article(sku, shown); given && given->family) families.insert(*given->family);
  std::vector<lists::bv_recommendation> items;
  for (const auto& [sku, why] : suggestions) {
    if (items.size() == limit) break;
    auto article = published_article(sku, shown);
    if (!article || !article->in_stock || (article->family && !families.insert(*article->family).second)) continue;
    article->description.clear();
    article->attributes.clear();
    items.push_back({*std::move(article), why});
  }
  return items;
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_get_recommendations(common::view_handle log) {
  const auto answer = [caches = std::make_shared<detail::tenant_caches>()](
                          const lists::get_bv_recommendations& query, const runtime::asking& from,
                          std::string_view tenant,
                          const runtime::projection_view& served) -> result<lists::bv_recommendations> {
    const table all(served, tenant, from);
    const auto variant = experiments::variant_of(all, experiment_id);
    interests visitor{.skus = query.sku.value_or(std::vector<std::string>{}), .popular_only = variant == "popular"};
    // A personal list reveals purchases.
    if (visitor.skus.empty() && all.has_scope("order:read")) {
      BV_ASSIGN(visitor.customers, principals_of(all, all.principal()));
    }

    using cached_log = node_cache<followed_log>;
    const auto make_cache = []() -> std::shared_ptr<void> { return std::make_shared<cached_log>(); };
    BV_ASSIGN(const auto cache, caches->find_or_make(tenant, served, make_cache));
    const auto suggest = [&](followed_log& followed) -> result<std::vector<suggestion>> {
      BV_TRY(followed.catch_up(all));
      return followed.index().recommend(visitor);
    };
    BV_ASSIGN(const auto suggestions, static_cast<cached_log*>(cache.get())->with(suggest));

    const catalogue::showing shown{from, tenant, query.currency.value_or(""), query.language.value_or("")};
    lists::bv_recommendations response;
    response.items = available_items(suggestions, visitor.skus, query.limit, shown);
    if (variant) response.experiment = std::string(experiment_id);
    return response;
  };
  return std::make_unique<common::query_of<lists::get_bv_recommendations, lists::bv_recommendations>>(std::move(log),
                                                                                                      answer);
}

}  // namespace bv::recommendations
