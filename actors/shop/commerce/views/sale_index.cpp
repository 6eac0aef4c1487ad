//   s/<tenant>/<end><sale>   the SKU
//   e/<tenant>/<sale>        the key above

#include "actors/shop/commerce/views/sale_index.hpp"

#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>

#include "actors/shop/commerce/contracts/sale.hpp"
#include "actors/shop/commerce/views/offers.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::commerce {
namespace {

bytes sale_end_key(std::string_view tenant, timestamp end) {
  return common::row_key('s', {tenant, common::ascending(static_cast<std::uint64_t>(end.ns))});
}

}  // namespace

runtime::event_interest sale_index_interest() {
  return runtime::interest_in<sale::contract, sale::scheduled, sale::withdrawn>();
}

result<void> index_sale(const runtime::logged_event& logged, runtime::projection_rows& rows) {
  sale::event happened;
  BV_TRY(sale::contract::decode(logged.payload, happened));
  const auto tenant = logged.entity.tenant(), id = logged.entity.id();
  const auto pointer = common::row_key('e', {tenant, id});
  if (const auto* scheduled = std::get_if<sale::scheduled>(&happened)) {
    const auto key = sale_end_key(tenant, scheduled->plan.until).append(id);
    rows.put(key, scheduled->plan.sku);
    rows.put(pointer, key);
  } else if (std::holds_alternative<sale::withdrawn>(happened)) {
    BV_ASSIGN(const auto key, rows.get(pointer));
    if (key) rows.remove(*key);
    rows.remove(pointer);
  }
  return {};
}

result<sale_prices> running_sale_prices(const runtime::projection_view& view, const runtime::asking& from,
                                        std::string_view tenant) {
  sale_prices prices;
  if (!from.known) return prices;
  std::vector<std::string> skus;
  BV_TRY(view.scan(sale_end_key(tenant, from.now), common::after_all(common::row_key('s', {tenant, ""})), false,
                   [&](bytes_view, bytes_view sku) {
                     skus.emplace_back(sku);
                     return true;
                   }));
  for (const auto& sku : skus) {
    const auto running = sale_price_of(*from.known, tenant, sku, from.now);
    if (const auto stock = running ? find_stock(from, tenant, sku) : std::nullopt)
      prices.emplace(stock->product_id, running->price);
  }
  return prices;
}

std::optional<common::money> shown_compare_at_price(const std::optional<product::details>& details,
                                                    const common::money& price) {
  const auto previous = details ? details->compare_at_price : std::nullopt;
  return previous && previous->currency == price.currency && previous->minor > price.minor ? previous : std::nullopt;
}

}  // namespace bv::commerce
