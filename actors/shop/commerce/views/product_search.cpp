// The catalogue to browse. Besides a row for each product there are, for each sort order, an index of all
// products and one for each category, and an index of words:
//
//   p/<tenant>/<id>                                      the row
//   i/<tenant>/<order>/*\0<sort key>\0<id>               → id, all products
//   i/<tenant>/<order>/=<folded category>\0<sort key>\0<id>   → id, of a category
//   w/<tenant>/<word>\0<id>                              → id
//   t/<tenant>/<id>                                      → \0<word>\0<word>…\0, all its words
//
// A query walks one index in order and drops what does not fit. With words it first asks how many products
// have the longest of them: if they are few, it takes those and sorts them; if they are many, walking in
// order finds a page of them soon. Either way a place is the same <sort key>\0<id>, so a cursor may change
// plans. Text is taken apart when a product changes, not when somebody searches.
//
// The price index has the regular prices. Products in a running sale (sale_index.hpp) are skipped there and merged
// into the page at their sale price.

#include <algorithm>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <set>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/contracts/product_search.hpp"
#include "actors/shop/commerce/views/offers.hpp"
#include "actors/shop/commerce/views/queries.hpp"
#include "actors/shop/commerce/views/sale_index.hpp"
#include "actors/shop/commerce/views/search_terms.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::commerce {
namespace {

using common::ascending;
using common::fill_page;
using common::from_cursor;
using common::index_entry;
using common::index_range;
using common::query_of;
using common::read_index;
using common::to_cursor;

using product_search::product_page;
using product_search::product_row;
using product_search::search_products;
using product_search::sort;

/// Products that are fetched and sorted for one request; a word that more have is walked for instead.
constexpr std::size_t candidates_max = 1'000;

char letter(sort by) {
  switch (by) {
    case sort::name: return 'n';
    case sort::price: return 'p';
    case sort::created_at: return 'c';
  }
  return 'n';
}

bytes product_key(std::string_view tenant, std::string_view id) {
  bytes key("p/");
  key.append(tenant).append("/").append(id);
  return key;
}

bytes index_prefix(std::string_view tenant, sort by, const std::optional<std::string>& category) {
  bytes key("i/");
  key.append(tenant).append("/") += letter(by);
  key.append(category ? "/=" + common::folded(*category) : "/*") += '\0';
  return key;
}

bytes word_prefix(std::string_view tenant, std::string_view beginning) {
  bytes key("w/");
  key.append(tenant).append("/").append(beginning);
  return key;
}

bytes words_key(std::string_view tenant, std::string_view id) {
  bytes key("t/");
  key.append(tenant).append("/").append(id);
  return key;
}

bytes place_of(const product_row& row, sort by) {
  bytes place;
  switch (by) {
    case sort::name: place = common::sort_key(row.name); break;
    case sort::price: place = ascending(static_cast<std::uint64_t>(row.price.minor)); break;
    case sort::created_at: place = ascending(static_cast<std::uint64_t>(row.created_at.ns)); break;
  }
  place += '\0';
  place += row.id;
  return place;
}

using words = std::vector<std::string>;

words words_of(const product_row& row) { return terms_to_index(row.name, row.sku + " " + row.description); }

bytes joined(const words& all) {
  bytes text(1, '\0');
  for (const auto& word : all) text.append(word) += '\0';
  return text;
}

/// Whether a product's joined words have the one that is searched.
bool has(const bytes& joined_words, const term_prefixes& prefixes) {
  return std::ranges::any_of(prefixes,
                             [&](const auto& prefix) { return joined_words.find('\0' + prefix) != bytes::npos; });
}

/// Every key beside the row itself that finds it.
std::vector<bytes> index_keys(std::string_view tenant, const product_row& row, const words& has) {
  std::vector<bytes> keys;
  for (const auto by : {sort::name, sort::price, sort::created_at}) {
    const auto place = place_of(row, by);
    keys.push_back(index_prefix(tenant, by, std::nullopt) + place);
    keys.push_back(index_prefix(tenant, by, row.category) + place);
  }
  for (const auto& word : has) keys.push_back(word_prefix(tenant, word) + '\0' + row.id);
  return keys;
}

class search_projection final : public runtime::projection {
 public:
  std::string name() const override { return "product_search"; }
  std::uint32_t revision() const override { return 6 + 100 * common::text_revision(); }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override { return {{"product"}, sale_index_interest()}; }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    if (logged.entity.type() == "sale") return index_sale(logged, rows);
    product::event happened;
    BV_TRY(product::contract::decode(logged.payload, happened));
    const auto tenant = logged.entity.tenant();
    const auto key = product_key(tenant, logged.entity.id());
    product_row row;
    BV_ASSIGN(const auto stored, rows.get(key));
    if (stored) {
      BV_TRY(decode(*stored, row));
      for (auto& old : index_keys(tenant, row, words_of(row))) rows.remove(std::move(old));
    }
    if (std::holds_alternative<product::removed>(happened)) {
      rows.remove(key);
      rows.remove(words_key(tenant, logged.entity.id()));
      return {};
    }
    if (const auto* made = std::get_if<product::created>(&happened))
      row = {made->id,    made->sku, made->name, made->description, made->category,
             made->price, made->at,  made->at,   made->details};
    if (const auto* changed = std::get_if<product::updated>(&happened))
      row = {changed->id,    changed->sku,   changed->name, changed->description, changed->category,
             changed->price, row.created_at, changed->at,   changed->details};
    row.category = common::composed(row.category);  // typed on one machine or another, it is one category
    const auto has = words_of(row);
    for (auto& fresh : index_keys(tenant, row, has)) rows.put(std::move(fresh), row.id);
    rows.put(words_key(tenant, row.id), joined(has));
    rows.put(key, encode(row));
    return {};
  }
};

/// A query made ready: what a row must fulfil.
struct wanted {
  const search_products& query;
  std::vector<term_prefixes> words;
  const runtime::asking& from;

  bool fits(const product_row& row) const {
    if (!is_published(row.details, from.now)) return false;
    if (query.category && common::folded(row.category) != common::folded(*query.category)) return false;
    if (row.price.minor < query.min_price) return false;
    return query.max_price == 0 || row.price.minor <= query.max_price;
  }
  bool fits(const bytes& joined_words) const {
    return std::ranges::all_of(words, [&](const auto& one) { return has(joined_words, one); });
  }
};

/// The product with that id at its current price, if it is what is wanted.
result<std::optional<product_row>> fetch(const runtime::projection_view& view, std::string_view tenant,
                                         std::string_view id, const wanted& want) {
  if (!want.words.empty()) {
    BV_ASSIGN(const auto has, view.get(words_key(tenant, id)));
    if (!has || !want.fits(*has)) return std::optional<product_row>{};
  }
  BV_ASSIGN(const auto stored, view.get(product_key(tenant, id)));
  if (!stored) return std::optional<product_row>{};  // removed since the index was read
  product_row row;
  BV_TRY(decode(*stored, row));
  const auto sale = want.from.known ? sale_price_of(*want.from.known, tenant, row.sku, want.from.now) : std::nullopt;
  if (sale && sale->price.currency == row.price.currency) {
    row.regular_price = std::exchange(row.price, sale->price);
    row.until = sale->until;
  } else {
    row.regular_price = shown_compare_at_price(row.details, row.price);
  }
  return want.fits(row) ? std::optional(std::move(row)) : std::nullopt;
}

/// Ids of the products that have this word; nothing if they are too many to sort.
result<std::optional<std::set<bytes>>> candidates(const runtime::projection_view& view, std::string_view tenant,
                                                  const term_prefixes& word) {
  std::set<bytes> ids;
  for (const auto& prefix : word) {
    BV_ASSIGN(const auto entries, read_index(view, {word_prefix(tenant, prefix)}, std::nullopt, candidates_max + 1));
    if (entries.size() > candidates_max) return std::optional<std::set<bytes>>{};
    for (const auto& entry : entries) ids.insert(entry.value);
  }
  return std::optional(std::move(ids));
}

char mark_of(const search_products& query) {
  const auto mark = letter(query.sort);
  return query.order == product_search::order::asc ? mark : static_cast<char>(mark - 'a' + 'A');
}

result<product_page> sort_candidates(const runtime::projection_view& view, std::string_view tenant, const wanted& want,
                                     const std::set<bytes>& ids) {
  const bool descending = want.query.order == product_search::order::desc;
  std::optional<bytes> after;
  if (want.query.cursor && !want.query.cursor->empty()) {
    BV_ASSIGN(after, from_cursor(mark_of(want.query), *want.query.cursor));
  }
  std::vector<std::pair<bytes, product_row>> found;
  for (const auto& id : ids) {
    BV_ASSIGN(auto row, fetch(view, tenant, id, want));
    if (!row) continue;
    auto place = place_of(*row, want.query.sort);
    if (after && (descending ? place >= *after : place <= *after)) continue;
    found.emplace_back(std::move(place), std::move(*row));
  }
  std::sort(found.begin(), found.end(),
            [&](const auto& a, const auto& b) { return descending ? b.first < a.first : a.first < b.first; });
  product_page page;
  if (found.size() > want.query.limit) {
    found.resize(want.query.limit);
    page.next_cursor = to_cursor(mark_of(want.query), found.back().first);
  }
  for (auto& [place, row] : found) page.items.push_back(std::move(row));
  return page;
}

/// Merges the rows of two pages in the same order. A row counts only if it lies within the span that both pages cover.
result<product_page> merge_pages(const search_products& query, product_page first, const product_page& second) {
  const bool descending = query.order == product_search::order::desc;
  const auto before = [&](const bytes& a, const bytes& b) { return descending ? b < a : a < b; };
  const auto place = [&](const product_row& row) { return place_of(row, query.sort); };
  std::optional<bytes> end;
  for (const auto& cursor : {first.next_cursor, second.next_cursor}) {
    if (!cursor) continue;
    BV_ASSIGN(auto last, from_cursor(mark_of(query), *cursor));
    if (!end || before(last, *end)) end = std::move(last);
  }
  auto& rows = first.items;
  rows.insert(rows.end(), second.items.begin(), second.items.end());
  std::ranges::sort(rows, before, place);
  if (end) std::erase_if(rows, [&](const product_row& row) { return before(*end, place(row)); });
  if (rows.size() > query.limit) {
    rows.resize(query.limit);
    end = place(rows.back());
  }
  if (end) first.next_cursor = to_cursor(mark_of(query), *end);
  return first;
}

result<product_page> walk_in_order(const runtime::projection_view& view, std::string_view tenant, const wanted& want) {
  const auto& query = want.query;
  index_range range{index_prefix(tenant, query.sort, query.category)};
  range.descending = query.order == product_search::order::desc;
  std::set<bytes> in_sale;
  if (query.sort == sort::price) {
    range.first = ascending(static_cast<std::uint64_t>(query.min_price));
    if (query.max_price > 0) range.last = ascending(static_cast<std::uint64_t>(query.max_price) + 1);
    BV_ASSIGN(const auto sales, running_sale_prices(view, want.from, tenant));
    for (const auto& [id, price] : sales) in_sale.insert(id);
  }
  product_page page;
  BV_ASSIGN(page.next_cursor, fill_page(view, range, mark_of(query), query.cursor, query.limit,
                                        [&](const index_entry& entry) -> result<bool> {
                                          if (in_sale.contains(entry.value)) return false;
                                          BV_ASSIGN(auto row, fetch(view, tenant, entry.value, want));
                                          if (!row) return false;
                                          page.items.push_back(std::move(*row));
                                          return true;
                                        }));
  if (in_sale.empty()) return page;
  BV_ASSIGN(const auto reduced, sort_candidates(view, tenant, want, in_sale));
  return merge_pages(query, std::move(page), reduced);
}

result<product_page> search(const search_products& asked, const runtime::asking& from, std::string_view tenant,
                            const runtime::projection_view& view) {
  auto query = asked;
  if (query.category && query.category->empty()) query.category.reset();  // a form that was left blank
  const wanted want{query, terms_searched(query.text.value_or("")), from};
  if (!want.words.empty()) {
    const auto longest = std::ranges::max_element(want.words, {}, [](const auto& word) { return word.front().size(); });
    BV_ASSIGN(const auto few, candidates(view, tenant, *longest));
    if (few) return sort_candidates(view, tenant, want, *few);
  }
  return walk_in_order(view, tenant, want);
}

}  // namespace

std::unique_ptr<runtime::projection> make_product_search() { return std::make_unique<search_projection>(); }

std::unique_ptr<runtime::query_handler> make_search_products(view_handle view) {
  return std::make_unique<query_of<search_products, product_page>>(std::move(view), search);
}

}  // namespace bv::commerce
