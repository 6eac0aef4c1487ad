// What a price depends on besides the catalogue. No job changes a price: whoever reads a row judges it by the time.
//
//   t/<tenant>                     the shop's terms
//   p/<tenant>/<code>              a promotion
//   a/<tenant>                     the codes of those that hold by themselves
//   u/<tenant>/<code>/<customer>   how often he has used it
//   s/<tenant>/<sku>               its sales
//   h/<tenant>/<sale>/<customer>   what he has claimed

#include "actors/shop/commerce/views/offers.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/rules/pricing/promotion_uses.hpp"
#include "actors/shop/commerce/views/queries.hpp"
#include "actors/wallet/views/time_zone.hpp"

namespace bv::commerce {

using common::change_row;
using common::row_key;

namespace {

constexpr std::string_view offers_name = "offers";
static_assert(offers_name == payments::time_zone_view_name);

/// No claim outlasts its sale by more: `reservation_minutes` has this limit.
constexpr duration claims_last_max = std::chrono::days{30};
/// Of sales that are over, so many are kept for their claims.
constexpr std::size_t sales_kept_max = 2 * sales_of_a_product_max;

class offers_entry {
 public:
  offers_entry(const entity_key& of, runtime::projection_rows& rows)
      : tenant_(of.tenant()), id_(of.id()), rows_(rows) {}

  result<void> operator()(const shop::terms_set& fact) {
    rows_.put(row_key('t', {tenant_}), encode(fact.terms));
    rows_.put(payments::time_zone_key(tenant_), fact.terms.seller.time_zone);
    return {};
  }
  result<void> operator()(const shop::terms_dropped&) {
    rows_.remove(row_key('t', {tenant_}));
    rows_.remove(payments::time_zone_key(tenant_));
    return {};
  }

  result<void> operator()(const promotion::offered& fact) {
    BV_TRY(list_as_automatic(fact.offer.automatic));
    return change_promotion([&](auto& row) { row = {id_, fact.offer, row.used}; });
  }
  result<void> operator()(const promotion::withdrawn& fact) {
    BV_TRY(list_as_automatic(false));
    return change_promotion([&](auto& row) { end(row.offer, fact.at); });
  }
  result<void> operator()(const promotion::redeemed& fact) { return count_use(users_of(fact), +1); }
  result<void> operator()(const promotion::given_back& fact) { return count_use(users_of(fact), -1); }

  result<void> operator()(const sale::scheduled& fact) {
    return change_row<offers::sales>(rows_, row_key('s', {tenant_, fact.plan.sku}), [&](auto& row) {
      for (const auto& one : offers::sales(row).sales)
        if (one.plan.until + claims_last_max < fact.at ||
            (one.plan.until < fact.at && row.sales.size() >= sales_kept_max))
          row.sales.erase(one.id);
      row.sales.put({id_, fact.plan, 0});
    });
  }
  result<void> operator()(const sale::withdrawn& fact) {
    return change_sale(fact.sku, [&](auto& row) { row.plan.until = fact.at; });
  }
  result<void> operator()(const sale::claimed& fact) {
    return rows_.put(hold_key(fact.hold.customer), encode(fact.hold)), result<void>();
  }
  result<void> operator()(const sale::claim_expired& fact) {
    return rows_.remove(hold_key(fact.customer)), result<void>();
  }
  result<void> operator()(const sale::bought& fact) {
    const auto units = fact.purchase.quantity;
    BV_TRY(change_row<sale::hold>(rows_, hold_key(fact.purchase.customer), [&](auto& row) { row.quantity -= units; }));
    return change_sale(fact.sku, [&](auto& row) { row.sold += units; });
  }
  result<void> operator()(const sale::given_back& fact) {
    const auto units = fact.purchase.quantity;
    if (fact.held_again)
      BV_TRY(
          change_row<sale::hold>(rows_, hold_key(fact.purchase.customer), [&](auto& row) { row.quantity += units; }));
    return change_sale(fact.sku, [&](auto& row) { row.sold -= units; });
  }
  result<void> operator()(const sale::announced&) { return {}; }

 private:
  using promotion_change = std::function<void(offers::promotion_row&)>;

  [[nodiscard]] bytes hold_key(std::string_view customer) const { return row_key('h', {tenant_, id_, customer}); }

  result<void> change_promotion(const promotion_change& change) {
    return change_row<offers::promotion_row>(rows_, row_key('p', {tenant_, as_code(id_)}), change);
  }
  result<void> list_as_automatic(bool is) {
    return change_row<offers::codes>(rows_, row_key('a', {tenant_}), [&](auto& row) {
      std::erase(row.codes, as_code(id_));
      if (is) row.codes.insert(std::ranges::upper_bound(row.codes, as_code(id_)), as_code(id_));
    });
  }
  result<void> count_use(const std::vector<std::string>& users, int more) {
    for (const auto& customer : users)
      BV_TRY(change_row<offers::uses>(rows_, row_key('u', {tenant_, as_code(id_), customer}),
                                      [&](auto& row) { row.count += more; }));
    return change_promotion([&](auto& row) { row.used += more; });
  }
  result<void> change_sale(std::string_view sku, const std::function<void(offers::sale_row&)>& change) {
    return change_row<offers::sales>(rows_, row_key('s', {tenant_, sku}), [&](auto& row) {
      if (auto* const kept = row.sales.find(id_)) change(*kept);
    });
  }

  const std::string tenant_, id_;
  runtime::projection_rows& rows_;
};

class offers_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(offers_name); }
  std::uint32_t revision() const override { return 3; }
  std::vector<runtime::event_interest> interests() const override { return {{"shop"}, {"promotion"}, {"sale"}}; }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    const auto type = logged.entity.type();
    return type == "sale"   ? enter<sale::contract>(logged, rows)
           : type == "shop" ? enter<shop::contract>(logged, rows)
                            : enter<promotion::contract>(logged, rows);
  }

 private:
  template <class Contract>
  static result<void> enter(const runtime::logged_event& logged, runtime::projection_rows& rows) {
    typename Contract::event_type happened;
    BV_TRY(Contract::decode(logged.payload, happened));
    return std::visit(offers_entry(logged.entity, rows), happened);
  }
};

result<offers::promotion_page> list_promotions(const offers::list_promotions& query, const runtime::asking&,
                                               std::string_view tenant, const runtime::projection_view& view) {
  offers::promotion_page page;
  BV_ASSIGN(page.next_cursor, common::fill_page(view, {row_key('p', {tenant, ""})}, 'p', query.cursor, query.limit,
                                                [&](const common::index_entry& entry) -> result<bool> {
                                                  BV_TRY(decode(entry.value, page.items.emplace_back()));
                                                  return true;
                                                }));
  return page;
}

result<offers::sale_page> list_sales(const offers::list_sales& query, const runtime::asking& from,
                                     std::string_view tenant, const runtime::projection_view& view) {
  offers::sale_page page;
  BV_ASSIGN(page.next_cursor, common::fill_page(view, {row_key('s', {tenant, ""})}, 's', query.cursor, query.limit,
                                                [&](const common::index_entry& entry) -> result<bool> {
                                                  offers::sales row;
                                                  BV_TRY(decode(entry.value, row));
                                                  const auto before = page.items.size();
                                                  for (const auto& one : row.sales)
                                                    if (from.now < one.plan.until) page.items.push_back(one);
                                                  return page.items.size() > before;
                                                }));
  return page;
}

}  // namespace

/// The terms can have a thousand tax rates and rarely change, so each thread keeps the last row that it has decoded.
std::shared_ptr<const shop::terms> find_terms(const runtime::facts& known, std::string_view tenant) {
  thread_local bytes last_row;
  thread_local std::shared_ptr<const shop::terms> last_terms;
  auto row = known.find(offers_name, row_key('t', {tenant}));
  if (!row) return nullptr;
  if (last_terms && *row == last_row) return last_terms;
  auto terms = std::make_shared<shop::terms>();
  if (!decode(*row, *terms)) return nullptr;
  last_row = *std::move(row);
  last_terms = std::move(terms);
  return last_terms;
}

std::optional<offers::promotion_row> find_promotion(const runtime::context& about, std::string_view code) {
  return about.find<offers::promotion_row>(offers_name, row_key('p', {about.self.tenant(), code}));
}

std::vector<std::string> automatic_codes(const runtime::context& about) {
  return about.find<offers::codes>(offers_name, row_key('a', {about.self.tenant()})).value_or(offers::codes{}).codes;
}

std::uint32_t uses_by(const runtime::context& about, std::string_view code, std::string_view customer) {
  return about.find<offers::uses>(offers_name, row_key('u', {about.self.tenant(), code, customer}))
      .value_or(offers::uses{})
      .count;
}

bool has_ended(const promotion::offer& offer, timestamp now) {
  return offer.until != timestamp{} && offer.until <= now;
}

void end(promotion::offer& offer, timestamp now) {
  if (!has_ended(offer, now)) offer.until = now;
  offer.automatic = false;
}

keyed_list<offers::sale_row, &offers::sale_row::id> sales_of(const runtime::facts& known, std::string_view tenant,
                                                             std::string_view sku) {
  return runtime::find_row<offers::sales>(known, offers_name, row_key('s', {tenant, sku}))
      .value_or(offers::sales{})
      .sales;
}

bool is_running(const offers::sale_row& sale, timestamp now) {
  return sale.plan.from <= now && now < sale.plan.until && (sale.plan.quota == 0 || sale.sold < sale.plan.quota);
}

std::optional<sale::hold> find_hold(const runtime::context& about, std::string_view sale, std::string_view customer) {
  return about.find<sale::hold>(offers_name, row_key('h', {about.self.tenant(), sale, customer}));
}

std::optional<sale_price> sale_price_of(const runtime::facts& known, std::string_view tenant, std::string_view sku,
                                        timestamp now) {
  for (const auto& one : sales_of(known, tenant, sku))
    if (is_running(one, now)) return sale_price{one.id, one.plan.price, one.plan.until, one.plan.quota > 0};
  return std::nullopt;
}

std::unique_ptr<runtime::projection> make_offers() { return std::make_unique<offers_projection>(); }

std::unique_ptr<runtime::query_handler> make_list_promotions(view_handle view) {
  return std::make_unique<common::query_of<offers::list_promotions, offers::promotion_page>>(std::move(view),
                                                                                             list_promotions);
}

std::unique_ptr<runtime::query_handler> make_list_sales(view_handle view) {
  return std::make_unique<common::query_of<offers::list_sales, offers::sale_page>>(std::move(view), list_sales);
}

}  // namespace bv::commerce
