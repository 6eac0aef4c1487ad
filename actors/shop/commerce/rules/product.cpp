// A product of the catalogue. Removing it leaves a tombstone, so that its id can never mean something else.

#include "actors/shop/commerce/contracts/product.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <set>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::commerce::product {
namespace {

using common::money;

using decision = result<std::vector<event>>;

result<void> check_price(const money& price, const runtime::context& about, const std::string& where) {
  BV_TRY(common::require_currency(price.currency, where + ".currency"));
  const auto most = price_max_minor(about, price.currency);
  if (price.minor > 0 && price.minor <= most) return {};
  return malformed("price_out_of_range",
                   "the price must be above 0 and at most " + to_text(money{most, price.currency}), where + ".minor");
}

bool is_draft(const std::optional<details>& all) { return all && all->publication && all->publication->draft; }

/// A draft may have the price 0 until it is published.
result<void> check_main_price(const money& price, bool draft, const runtime::context& about, const std::string& where) {
  if (!draft || price.minor != 0) return check_price(price, about, where);
  BV_TRY(common::require_currency(price.currency, where + ".currency"));
  return {};
}

// --- Details. Those that a product has hold nothing empty, so equal products compare equal. ---

/// "Colour" is "colour": the search takes them for one facet.
std::string key_of(const option& one) { return common::folded(one.name); }
std::string key_of(const attribute& one) { return common::folded(one.name); }
const std::string& key_of(const money& one) { return one.currency; }
const std::string& key_of(const translation& one) { return one.language; }

bool says_nothing(const option& one) { return one.value.empty(); }
bool says_nothing(const attribute& one) { return one.value.empty(); }
bool says_nothing(const money& one) { return one.minor == 0; }
bool says_nothing(const translation& one) { return !one.name && !one.description; }

template <class Value>
void change(std::optional<Value>& held, const std::optional<Value>& given) {
  if (given) held = *given == Value{} ? std::nullopt : given;
}

template <class Element>
void change_element(Element& held, const Element& given) {
  held = given;
}
void change_element(translation& held, const translation& given) {
  held.language = given.language;
  change(held.name, given.name);
  change(held.description, given.description);
}

template <class Element>
result<void> change_by_key(std::optional<std::vector<Element>>& held, const std::optional<std::vector<Element>>& given,
                           const std::string& where) {
  if (!given) return {};
  auto all = held && !given->empty() ? *held : std::vector<Element>{};
  std::set<std::string> seen;
  for (const auto& one : *given) {
    const auto key = key_of(one);
    if (!seen.insert(key).second) return malformed("details_invalid", key + " is given twice", where);
    const auto there = std::ranges::find_if(all, [&](const Element& other) { return key_of(other) == key; });
    change_element(there == all.end() ? all.emplace_back() : *there, one);
  }
  std::erase_if(all, [](const Element& one) { return says_nothing(one); });
  change(held, std::optional(std::move(all)));
  return {};
}

bool is_decimal(std::string_view text) {
  constexpr std::size_t digits_max = 15;  // what a double tells apart
  if (text.starts_with('-')) text.remove_prefix(1);
  const auto is_digits = [](std::string_view part) {
    return !part.empty() && part.find_first_not_of("0123456789") == part.npos;
  };
  const auto point = text.find('.');
  if (point == text.npos) return is_digits(text) && text.size() <= digits_max;
  return is_digits(text.substr(0, point)) && is_digits(text.substr(point + 1)) && text.size() <= digits_max + 1;
}

result<void> check_details(const std::optional<details>& all, const money& price, const std::string& where) {
  for (const auto& one : all_of(all, &details::attributes)) {
    if (one.type == attribute_type::number && !is_decimal(one.value))
      return malformed("details_invalid", one.name + " must be a number such as -12.5, not " + one.value,
                       where + ".attributes");
    if (one.type == attribute_type::yes_no && one.value != "yes" && one.value != "no")
      return malformed("details_invalid", one.name + " must be yes or no, not " + one.value, where + ".attributes");
  }
  for (const auto& one : all_of(all, &details::prices))
    if (one.currency == price.currency)
      return malformed("details_invalid", "the product would have two prices in " + one.currency, where + ".prices");
  for (const auto& id : all_of(all, &details::pictures))
    if (!entity_key::make(entity_key::default_tenant, "picture", id))
      return malformed("details_invalid", "a picture id must be 1 to 128 of A-Z a-z 0-9 . _ : ~ -",
                       where + ".pictures");
  if (const auto within = all ? validate(*all) : result<void>{}; !within)
    return malformed("details_invalid", "after merging with the existing details: " + within.error().message,
                     where + "." + within.error().context);
  return {};
}

/// The details of a product that costs `price`, once what is `given` has changed those that it `had`.
result<std::optional<details>> changed(const std::optional<details>& had, const std::optional<details>& given,
                                       const money& price, const runtime::context& about, const std::string& where) {
  for (const auto& one : all_of(given, &details::prices))
    if (!says_nothing(one)) BV_TRY(check_price(one, about, where + ".prices"));
  const auto compare_at = given ? given->compare_at_price : std::nullopt;
  if (compare_at && !says_nothing(*compare_at)) {
    BV_TRY(check_price(*compare_at, about, where + ".compareAtPrice"));
    if (compare_at->currency != price.currency)
      return malformed("details_invalid", "the compare-at price must be in " + price.currency,
                       where + ".compareAtPrice");
  }
  auto all = had.value_or(details{});
  if (compare_at) all.compare_at_price = compare_at;
  if (all.compare_at_price && (says_nothing(*all.compare_at_price) || all.compare_at_price->currency != price.currency))
    all.compare_at_price.reset();
  if (given) {
    change(all.family, given->family);
    BV_TRY(change_by_key(all.options, given->options, where + ".options"));
    BV_TRY(change_by_key(all.attributes, given->attributes, where + ".attributes"));
    BV_TRY(change_by_key(all.prices, given->prices, where + ".prices"));
    BV_TRY(change_by_key(all.translations, given->translations, where + ".translations"));
    change(all.pictures, given->pictures);
    change(all.tax_class, given->tax_class);
    change(all.weight, given->weight);
    change(all.shipping, given->shipping);
    change(all.publication, given->publication);
  }
  std::optional<details> then;
  change(then, std::optional(std::move(all)));
  BV_TRY(check_details(then, price, where));
  return then;
}

// --- Commands ---

result<void> require_known(const state& now) {
  if (!now.id.empty() && !now.removed) return {};
  auto refusal = unknown("product_unknown", "the catalogue has no such product");
  return now.removed ? refusal : runtime::for_now(std::move(refusal));
}

decision on(const state& now, const create& wish, const runtime::context& about) {
  if (now.removed) return rejected("product_removed", "this id belongs to a removed product");
  if (!now.id.empty()) return rejected("product_exists", "product " + now.sku + " already has this id");
  BV_TRY(check_main_price(wish.price, is_draft(wish.details), about, "create.price"));
  BV_ASSIGN(auto all, changed({}, wish.details, wish.price, about, "create.details"));
  // The view may trail; the stock of the SKU then refuses the second product.
  if (const auto seller = find_stock(about, wish.sku); seller && seller->on_sale)
    return rejected("sku_taken", "the product " + name_in(*seller, "") + " already has the SKU " + wish.sku,
                    "create.sku");
  const auto tracking = wish.tracking == "untracked" ? wish.tracking : std::nullopt;
  return std::vector<event>{created{std::string(about.self.id()), wish.sku, wish.name, wish.description, wish.category,
                                    wish.price, wish.initial_stock, about.now, std::move(all), tracking}};
}

decision on(const state& now, const update& wish, const runtime::context& about) {
  BV_TRY(require_known(now));
  const bool draft = is_draft(wish.details && wish.details->publication ? wish.details : now.details);
  if (wish.price || now.price.minor == 0)
    BV_TRY(check_main_price(wish.price.value_or(now.price), draft, about, "update.price"));
  updated then{now.id,
               now.sku,
               wish.name.value_or(now.name),
               wish.description.value_or(now.description),
               wish.category.value_or(now.category),
               wish.price.value_or(now.price),
               about.now};
  BV_ASSIGN(then.details, changed(now.details, wish.details, then.price, about, "update.details"));
  if (then.name == now.name && then.description == now.description && then.category == now.category &&
      then.price == now.price && then.details == now.details)
    return std::vector<event>{};
  return std::vector<event>{std::move(then)};
}

decision on(const state& now, const entry& line, const runtime::context& about) {
  if (now.sku == line.sku && !now.removed)
    return on(now, update{line.name, line.description, line.category, line.price, line.details}, about);
  if (!line.name || !line.category || !line.price)
    return malformed("product_incomplete",
                     "there is no product " + line.sku + " yet: it needs a name, a category and a price",
                     !line.name       ? "enter.name"
                     : !line.category ? "enter.category"
                                      : "enter.price");
  return on(now,
            create{line.sku, *line.name, line.description.value_or(""), *line.category, *line.price, line.initial_stock,
                   line.details, line.tracking},
            about);
}

decision on(const state& now, const remove&, const runtime::context& about) {
  if (!require_known(now)) return std::vector<event>{};
  return std::vector<event>{removed{now.id, now.sku, about.now, !is_published(now.details, about.now)}};
}

void apply(state& now, const created& fact) {
  now = {fact.id, fact.sku, fact.name, fact.description, fact.category, fact.price,
         fact.at, fact.at,  false,     fact.details};
}

void apply(state& now, const updated& fact) {
  now.name = fact.name;
  now.description = fact.description;
  now.category = fact.category;
  now.price = fact.price;
  now.details = fact.details;
  now.updated_at = fact.at;
}

void apply(state& now, const removed& fact) {
  now.removed = true;
  now.updated_at = fact.at;
}

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::commerce::product

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_product() {
  return std::make_unique<runtime::typed_aggregate<product::contract>>(runtime::brief_rules{});
}
