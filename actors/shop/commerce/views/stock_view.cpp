// One row for each SKU, fed by two streams whose events come in no fixed order to each other: the catalogue
// says what it is and costs, the inventory how much there is. Each writes only its own fields; counts are
// sums. The units that a new product brings are told by both: whoever is heard first counts them and leaves a
// mark, the other takes it away. So they can be bought as soon as the product is there.
//
//   s/<tenant>/<sku>                 the row
//   m/<tenant>/<sku>/<product id>    who has counted the units that the product brings, while the other was
//   not heard

#include "actors/shop/commerce/views/stock_view.hpp"

#include <bitvelocity/toolkit/language.hpp>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/projection.hpp>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/views/queries.hpp"

namespace bv::commerce {
namespace {

using common::fill_page;
using common::index_entry;
using common::index_range;
using common::query_of;

using stock_view::stock_row;

common::key_buffer stock_row_key(std::string_view tenant, std::string_view sku) { return {'s', {tenant, sku}}; }

/// Of a product no more than what selling it takes: each addition to a cart reads the row.
template <class Fact>
void copy_terms(stock_row& row, const Fact& fact) {
  const auto details = fact.details.value_or(product::details{});
  const auto publication = details.publication.value_or(product::publication{});
  row.name = fact.name;
  row.price = fact.price;
  row.category = fact.category;
  row.tax_class = details.tax_class.value_or("");
  row.weight_grams = details.weight ? details.weight->grams : 0;
  row.without_shipping = details.shipping && !details.shipping->required;
  row.draft = publication.draft;
  row.published_from = publication.from;
  row.prices = details.prices.value_or(std::vector<common::money>{});
  row.variant.clear();
  for (const auto& one : all_of(fact.details, &product::details::options))
    row.variant.append(row.variant.empty() ? "" : ", ").append(one.value);
  row.names.clear();
  for (const auto& one : all_of(fact.details, &product::details::translations))
    if (one.name) row.names.push_back({one.language, *one.name});
}

void describe(stock_row& row, const product::created& fact) {
  row.product_id = fact.id;
  copy_terms(row, fact);
  row.on_sale = true;
  row.untracked = fact.tracking == "untracked";
}
void describe(stock_row& row, const product::updated& fact) {
  if (row.product_id != fact.id) return;  // another product has the SKU by now
  copy_terms(row, fact);
}
void describe(stock_row& row, const product::removed& fact) {
  if (row.product_id == fact.id) row.on_sale = false;
}

/// `stock` counts the units.
void count(stock_row& row, const inventory::initialised& fact) { row.untracked = fact.untracked; }
void count(stock_row& row, const inventory::received& fact) { row.available += fact.quantity; }
void count(stock_row& row, const inventory::adjusted& fact) {
  row.available += fact.delta;
  if (fact.tracking) row.untracked = fact.tracking == "untracked";
}
void count(stock_row& row, const inventory::reserved& fact) {
  row.available -= fact.quantity;
  row.reserved += fact.quantity;
}
void count(stock_row& row, const inventory::released& fact) {
  if (!fact.written_off) row.available += fact.quantity;
  row.reserved -= fact.quantity;
}
void count(stock_row& row, const inventory::committed& fact) {
  row.reserved -= fact.quantity;
  row.sold += fact.quantity;
}
void count(stock_row& row, const inventory::reservation_expired& fact) {
  if (!fact.written_off) row.available += fact.quantity;
  row.reserved -= fact.quantity;
}
void count(stock_row& row, const inventory::restocked& fact) {
  row.sold -= fact.quantity;
  if (!fact.written_off) row.available += fact.quantity;
}
void count(stock_row&, const inventory::retired&) {}
void count(stock_row& row, const inventory::reorder_needed& fact) {
  row.reorder_point = fact.reorder_point;
  row.low = true;
}
void count(stock_row&, const inventory::succeeding&) {}

enum class teller : char { catalogue = 'c', inventory = 'i' };

/// Counts what a product brings, if `by` is the first to tell of it.
result<void> stock(stock_row& row, std::string_view tenant, std::string_view product_id, std::int64_t units, teller by,
                   runtime::projection_rows& rows) {
  bytes mark("m/");
  mark.append(tenant).append("/").append(row.sku).append("/").append(product_id);
  const bytes own(1, static_cast<char>(by));
  BV_ASSIGN(const auto told, rows.get(mark));
  if (told && *told != own) {
    rows.remove(std::move(mark));
    return {};
  }
  row.available += units;
  rows.put(std::move(mark), own);
  return {};
}

class stock_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(stock_view_name); }
  std::uint32_t revision() const override { return 4; }
  std::vector<runtime::event_interest> interests() const override { return {{"product"}, {"inventory"}}; }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    return logged.entity.type() == "product" ? on_product(logged, rows) : on_inventory(logged, rows);
  }

 private:
  static result<void> on_product(const runtime::logged_event& logged, runtime::projection_rows& rows) {
    product::event happened;
    BV_TRY(product::contract::decode(logged.payload, happened));
    const auto& sku = std::visit([](const auto& fact) -> const std::string& { return fact.sku; }, happened);
    const auto key = stock_row_key(logged.entity.tenant(), sku);
    BV_ASSIGN(const auto edited, common::edit_row<stock_row>(rows, key.view()));
    auto& row = edited->value;
    row.sku = sku;
    std::visit([&](const auto& fact) { describe(row, fact); }, happened);
    if (const auto* made = std::get_if<product::created>(&happened))
      BV_TRY(stock(row, logged.entity.tenant(), made->id, made->initial_stock, teller::catalogue, rows));
    rows.put_decoded(key.view(), edited);
    return {};
  }

  static result<void> on_inventory(const runtime::logged_event& logged, runtime::projection_rows& rows) {
    inventory::event happened;
    BV_TRY(inventory::contract::decode(logged.payload, happened));
    const auto key = stock_row_key(logged.entity.tenant(), logged.entity.id());
    BV_ASSIGN(const auto edited, common::edit_row<stock_row>(rows, key.view()));
    auto& row = edited->value;
    row.sku = logged.entity.id();
    if (const auto* brought = std::get_if<inventory::initialised>(&happened))
      BV_TRY(stock(row, logged.entity.tenant(), brought->product_id, brought->quantity, teller::inventory, rows));
    std::visit([&](const auto& fact) { count(row, fact); }, happened);
    row.low = row.low && !row.untracked && row.available <= row.reorder_point;
    rows.put_decoded(key.view(), edited);
    return {};
  }
};

result<stock_view::stock_page> list_stock(const stock_view::list_stock& query, const runtime::asking& from,
                                          std::string_view tenant, const runtime::projection_view& view) {
  stock_view::stock_page page;
  const index_range all{stock_key(tenant, "")};
  const bool sees_drafts = from.has_scope("catalogue:read");
  BV_ASSIGN(page.next_cursor,
            fill_page(view, all, 's', query.cursor, query.limit, [&](const index_entry& entry) -> result<bool> {
              stock_row row;
              BV_TRY(decode(entry.value, row));
              if ((query.low_only && !row.low) || !(sees_drafts || is_published(row, from.now))) return false;
              page.items.push_back(std::move(row));
              return true;
            }));
  return page;
}

}  // namespace

bytes stock_key(std::string_view tenant, std::string_view sku) { return bytes(stock_row_key(tenant, sku).view()); }

std::optional<stock_view::stock_row> find_stock(const runtime::context& about, std::string_view sku) {
  return about.find<stock_view::stock_row>(stock_view_name, stock_row_key(about.self.tenant(), sku).view());
}

std::optional<stock_view::stock_row> find_stock(const runtime::asking& from, std::string_view tenant,
                                                std::string_view sku) {
  return from.find<stock_view::stock_row>(stock_view_name, stock_key(tenant, sku));
}

bool is_published(const stock_view::stock_row& row, timestamp now) { return !row.draft && row.published_from <= now; }

bool is_published(const std::optional<product::details>& details, timestamp now) {
  return !details || !details->publication || (!details->publication->draft && details->publication->from <= now);
}

std::int64_t units_for_sale(const stock_view::stock_row& row) { return row.untracked ? INT64_MAX : row.available; }

std::optional<common::money> price_in(const stock_view::stock_row& row, std::string_view currency) {
  return common::price_in(currency, row.price, row.prices);
}

std::string name_in(const stock_view::stock_row& row, std::string_view language) {
  auto name = common::translated(row.name, row.names, &stock_view::translated_name::name, language);
  if (!row.variant.empty()) name.append(" (").append(row.variant).append(")");
  return name;
}

std::unique_ptr<runtime::projection> make_stock_view() { return std::make_unique<stock_projection>(); }

std::unique_ptr<runtime::query_handler> make_list_stock(view_handle view) {
  return std::make_unique<query_of<stock_view::list_stock, stock_view::stock_page>>(std::move(view), list_stock);
}

}  // namespace bv::commerce
