// The search as a query. Before it answers, it takes in the cards that are newer than its index: so it knows what the
// read model knows, and needs nobody to tell it.

#include <algorithm>
#include <bitvelocity/toolkit/listing.hpp>
#include <map>
#include <mutex>
#include <shared_mutex>

#include "actors/shop/catalogue/catalogue.hpp"
#include "actors/shop/catalogue/search/index.hpp"
#include "actors/shop/catalogue/views/views.hpp"

namespace bv::catalogue {
namespace {

/// A tenant's index, and how far it has followed the cards. Threads: any.
class followed_index {
 public:
  result<search::found> find(const browse::search_catalogue& query, timestamp now, const commerce::sale_prices& sales,
                             const progress& wanted, std::string_view tenant, const runtime::projection_view& view) {
    std::shared_lock reading(lock_);
    if (!has(wanted)) {
      reading.unlock();
      BV_TRY(catch_up(wanted, tenant, view));
      reading.lock();
    }
    return search::find(index_, query, now, sales);
  }

 private:
  [[nodiscard]] bool has(const progress& wanted) const {
    return wanted.revision == at_.revision && wanted.offsets.size() <= at_.offsets.size() &&
           std::equal(wanted.offsets.begin(), wanted.offsets.end(), at_.offsets.begin(), std::less_equal());
  }

  result<void> catch_up(const progress& wanted, std::string_view tenant, const runtime::projection_view& view) {
    const std::scoped_lock writing(lock_);
    if (wanted.revision != at_.revision) {
      index_ = {};
      at_ = {wanted.revision};
    }
    at_.offsets.resize(std::max(at_.offsets.size(), wanted.offsets.size()));
    for (std::size_t shard = 0; shard < wanted.offsets.size(); ++shard)
      if (at_.offsets[shard] < wanted.offsets[shard])
        BV_TRY(take_in(cards_prefix(tenant, shard), at_.offsets[shard], view));
    index_.pack_if_scattered();
    return {};
  }

  result<void> take_in(const bytes& cards, std::uint64_t& after, const runtime::projection_view& view) {
    result<void> decoded;
    BV_TRY(view.scan(cards + common::ascending(after + 1), common::after_all(cards), false,
                     [&](bytes_view, bytes_view stored) {
                       card one;
                       decoded = decode(stored, one);
                       if (!decoded) return false;
                       index_.add(one);
                       after = one.offset;
                       return true;
                     }));
    return decoded;
  }

  std::shared_mutex lock_;
  search::index index_;
  progress at_;
};

class indexes {
 public:
  result<search::found> find(const browse::search_catalogue& query, const runtime::asking& from,
                             std::string_view tenant, const runtime::projection_view& view) {
    BV_ASSIGN(const auto wanted, row_at<progress>(view, progress_key(tenant)));
    if (!wanted) return search::find({}, query, from.now, {});  // a tenant without products needs no index
    BV_ASSIGN(const auto sales, commerce::running_sale_prices(view, from, tenant));
    return of(tenant).find(query, from.now, sales, *wanted, tenant, view);
  }

 private:
  followed_index& of(std::string_view tenant) {
    const std::scoped_lock held(lock_);
    return by_tenant_[std::string(tenant)];
  }

  std::mutex lock_;
  std::map<std::string, followed_index> by_tenant_;
};

/// The variant that stands for a family: the first one, unless it is sold out and another one is not.
result<std::optional<browse::article>> article_for_family(const std::vector<search::matching_variant>& variants,
                                                          const showing& how, const runtime::projection_view& view) {
  std::optional<browse::article> first;
  for (const auto& variant : variants) {
    BV_ASSIGN(const auto row, row_at<listing>(view, listing_key(how.tenant, variant.product_id)));
    // It may have changed since the index was read.
    auto article = row ? article_of(row->product, how) : std::nullopt;
    if (!article) continue;
    if (article->in_stock && (!first || variant.keeps_order)) return article;
    if (article->in_stock) {
      first->available_sku = article->sku;
      break;
    }
    if (!first) first = std::move(article);
  }
  return first;
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_search_catalogue(common::view_handle listings) {
  const auto ask = [all = std::make_shared<indexes>()](
                       const browse::search_catalogue& query, const runtime::asking& from, std::string_view tenant,
                       const runtime::projection_view& view) -> result<browse::search_page> {
    BV_ASSIGN(auto found, all->find(query, from, tenant, view));
    const showing how{from, tenant, query.currency.value_or(""), query.language.value_or("")};
    for (const auto& variants : found.families) {
      BV_ASSIGN(auto article, article_for_family(variants, how, view));
      if (article) found.page.items.push_back(*std::move(article));
    }
    return std::move(found.page);
  };
  return std::make_unique<common::query_of<browse::search_catalogue, browse::search_page>>(std::move(listings), ask);
}

}  // namespace bv::catalogue
