// Each product as it stands, and its card for the search. Cards lie in the order of their shard's log, so the index in
// memory finds what is new to it behind the offsets that it has, also in a table that was rebuilt meanwhile.
//
//   p/<tenant>/<id>                    the listing
//   f/<tenant>/<family>/<sku>\0<id>    → id
//   c/<tenant>/<shard><offset>         the card of the product whose last event is there
//   n/<tenant>                         how far the cards go
//   s/…, e/…                           the sales (commerce/views/sale_index.cpp)

#include <algorithm>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/shop/catalogue/rules/product_rules.hpp"
#include "actors/shop/catalogue/views/views.hpp"
#include "actors/shop/commerce/views/sale_index.hpp"
#include "actors/shop/commerce/views/search_terms.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::catalogue {
namespace {

namespace product = commerce::product;
using commerce::all_of;

bytes member_key(std::string_view tenant, const product::state& of) {
  return family_prefix(tenant, *of.details->family) + of.sku + '\0' + of.id;
}
bool has_family(const product::state& one) { return one.details && one.details->family; }

card card_of(const product::state& one, std::uint64_t offset) {
  card made{.offset = offset, .id = one.id};
  const auto details = one.details.value_or(product::details{});
  const auto publication = details.publication.value_or(product::publication{});
  made.listed = !one.removed && !publication.draft;
  if (!made.listed) return made;
  made.from = publication.from;
  made.created_at = one.created_at;
  made.family = details.family.value_or("");
  made.category = common::composed(one.category);
  made.prices = {one.price};
  for (const auto& price : all_of(one.details, &product::details::prices)) made.prices.push_back(price);
  made.names = {{"", common::sort_key(one.name)}};
  auto names = one.name, text = one.sku + " " + one.description;
  for (const auto& other : all_of(one.details, &product::details::translations)) {
    if (other.name) made.names.push_back({other.language, common::sort_key(*other.name)});
    names.append(" ").append(other.name.value_or(""));
    text.append(" ").append(other.description.value_or(""));
  }
  made.words = commerce::terms_to_index(names, text);
  made.traits = details.attributes.value_or(std::vector<product::attribute>{});
  for (const auto& option : all_of(one.details, &product::details::options))
    made.traits.push_back({option.name, option.value, product::attribute_type::text});
  return made;
}

class listings_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(listings_name); }
  std::uint32_t revision() const override { return 2 + 100 * common::text_revision(); }
  std::vector<runtime::event_interest> interests() const override {
    return {{"product"}, commerce::sale_index_interest()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    if (logged.entity.type() == "sale") return commerce::index_sale(logged, rows);
    product::event happened;
    BV_TRY(product::contract::decode(logged.payload, happened));
    const auto tenant = logged.entity.tenant();
    const auto key = listing_key(tenant, logged.entity.id());
    const auto cards = cards_prefix(tenant, logged.shard.value);
    BV_ASSIGN(const auto before, row_at<listing>(rows, key));
    if (before) rows.remove(cards + common::ascending(before->offset));
    if (before && has_family(before->product)) rows.remove(member_key(tenant, before->product));

    BV_TRY(note_progress(logged, rows));
    listing then{before ? before->product : product::state{}, logged.offset.value};
    product::evolve(then.product, happened);
    rows.put(cards + common::ascending(then.offset), encode(card_of(then.product, then.offset)));
    if (then.product.removed) {
      rows.remove(key);
      return {};
    }
    if (has_family(then.product)) rows.put(member_key(tenant, then.product), then.product.id);
    rows.put(key, encode(then));
    return {};
  }

 private:
  result<void> note_progress(const runtime::logged_event& logged, runtime::projection_rows& rows) const {
    const auto key = progress_key(logged.entity.tenant());
    BV_ASSIGN(const auto before, row_at<progress>(rows, key));
    auto then = before.value_or(progress{revision()});
    then.offsets.resize(std::max<std::size_t>(then.offsets.size(), logged.shard.value + 1));
    then.offsets[logged.shard.value] = logged.offset.value;
    rows.put(key, encode(then));
    return {};
  }
};

result<browse::entry_page> list_entries(const browse::list_entries& query, const runtime::asking& from,
                                        std::string_view tenant, const runtime::projection_view& view) {
  constexpr std::int64_t initial_stock_max = 1'000'000;  // the contract's
  browse::entry_page page;
  const auto take = [&](const common::index_entry& stored) -> result<bool> {
    listing row;
    BV_TRY(decode(stored.value, row));
    const auto& one = row.product;
    const bool published = commerce::is_published(one.details, from.now);
    if (query.unpublished_only && published) return false;
    const auto stock =
        from.find<commerce::stock_view::stock_row>(commerce::stock_view_name, commerce::stock_key(tenant, one.sku));
    const auto units =
        static_cast<std::uint32_t>(std::clamp<std::int64_t>(stock ? stock->available : 0, 0, initial_stock_max));
    page.items.push_back(
        {one.id, published, {one.sku, one.name, one.description, one.category, one.price, units, one.details}});
    if (stock && stock->untracked) page.items.back().entry.tracking = "untracked";
    return true;
  };
  BV_ASSIGN(page.next_cursor, common::fill_page(view, {listing_key(tenant, "")}, 'e', query.cursor, query.limit, take));
  return page;
}

}  // namespace

bytes listing_key(std::string_view tenant, std::string_view id) {
  return bytes("p/").append(tenant).append("/").append(id);
}
bytes family_prefix(std::string_view tenant, std::string_view family) {
  return bytes("f/").append(tenant).append("/").append(family).append("/");
}
bytes cards_prefix(std::string_view tenant, std::size_t shard) {
  return bytes("c/").append(tenant).append("/").append(common::ascending(shard));
}
bytes progress_key(std::string_view tenant) { return bytes("n/").append(tenant); }

std::unique_ptr<runtime::projection> make_listings() { return std::make_unique<listings_projection>(); }

std::unique_ptr<runtime::query_handler> make_list_entries(common::view_handle listings) {
  return std::make_unique<common::query_of<browse::list_entries, browse::entry_page>>(std::move(listings),
                                                                                      list_entries);
}

}  // namespace bv::catalogue
