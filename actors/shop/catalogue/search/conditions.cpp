#include "actors/shop/catalogue/search/conditions.hpp"

#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <limits>
#include <map>

#include "actors/shop/commerce/views/search_terms.hpp"

namespace bv::catalogue::search {

result<conditions> conditions::of(const index& in, const browse::search_catalogue& query,
                                  const commerce::sale_prices& sales) {
  conditions made(in);
  made.ask_for_words(query.text.value_or(""));
  made.ask_for_category(query.category.value_or(""));
  if (query.currency) made.currency_ = in.currency_numbers.find(*query.currency);
  made.in_sale_.resize(in.items.size());
  for (const auto& [product_id, price] : sales) {
    const auto item = in.item_of_product.find(product_id);
    if (item == in.item_of_product.end()) continue;
    made.in_sale_[item->second] = true;
    made.sale_prices_[item->second] = {price.minor, in.currency_numbers.find(price.currency)};
  }
  made.price_min_ = query.min_price;
  if (query.max_price > 0) made.price_max_ = query.max_price;

  made.filter_of_facet_.resize(in.facets.size());
  made.met_by_trait_.resize(in.traits.size());
  std::map<std::string, filters> by_name;  // the contract allows fewer than there are bits
  for (const auto& filter : query.filter.value_or(std::vector<std::string>{})) {
    if (filter.empty()) continue;  // a form that was left blank
    const auto colon = filter.find(':');
    if (colon == filter.npos)
      return browse::malformed("filter_invalid", "write a filter as colour:blue or litres:1..2.5", "filter");
    const auto name = common::folded(filter.substr(0, colon));
    const auto bit = by_name.try_emplace(name, by_category << (1 + by_name.size())).first->second;
    made.asked_ |= bit;
    if (const auto facet = in.facet_numbers.find(name); facet != none) {
      made.filter_of_facet_[facet] = bit;
      made.ask_for_trait(facet, std::string_view(filter).substr(colon + 1));
    }
  }
  return made;
}

void conditions::ask_for_words(std::string_view text) {
  const auto note = [&](const std::vector<std::uint32_t>& items) {
    for (const auto item : items)
      if (words_had_[item] == words_) ++words_had_[item];
  };
  const auto& known = in_->items_by_word;
  for (const auto& prefixes : commerce::terms_searched(text)) {
    words_had_.resize(in_->items.size());
    for (const std::string_view prefix : prefixes) {
      if (!prefix.ends_with('\0')) {
        for (auto at = known.lower_bound(prefix); at != known.end() && at->first.starts_with(prefix); ++at)
          note(at->second);
      } else if (const auto at = known.find(prefix.substr(0, prefix.size() - 1)); at != known.end()) {
        note(at->second);
      }
    }
    ++words_;
  }
}

void conditions::ask_for_category(std::string_view category) {
  in_category_.resize(in_->categories.size());
  const auto key = common::category_key(category);
  if (key.empty()) return;
  asked_ |= by_category;
  const auto top = in_->category_numbers.find(key);
  for (std::uint32_t number = 0; number < in_category_.size(); ++number) {  // a parent has the lower number
    const auto parent = in_->categories[number].parent;
    in_category_[number] = number == top || (parent != none && in_category_[parent]);
  }
}

void conditions::ask_for_trait(std::uint32_t facet, std::string_view value) {
  const auto bit = filter_of_facet_[facet];
  if (const auto trait = in_->trait_numbers.find(trait_key(facet, value)); trait != none) met_by_trait_[trait] = bit;

  constexpr auto endless = std::numeric_limits<double>::infinity();
  const auto dots = value.find("..");
  const auto from = value.substr(0, dots), to = dots == value.npos ? value : value.substr(dots + 2);
  const auto least = from.empty() && dots == 0 ? -endless : number_in(from);
  const auto most = to.empty() ? endless : number_in(to);
  if (!(least <= most)) return;  // no numbers
  for (std::size_t trait = 0; trait < in_->traits.size(); ++trait) {
    const auto& one = in_->traits[trait];
    if (one.facet == facet && one.number >= least && one.number <= most) met_by_trait_[trait] = bit;
  }
}

}  // namespace bv::catalogue::search
