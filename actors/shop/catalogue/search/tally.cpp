#include "actors/shop/catalogue/search/tally.hpp"

#include <algorithm>
#include <tuple>

namespace bv::catalogue::search {
namespace {

constexpr std::size_t categories_max = 500, facets_max = 30, values_max = 50;

/// Sorts by `key`, and drops all but the first.
template <class Element, class Key>
void keep_first(std::vector<Element>& all, std::size_t count_max, Key key) {
  const auto end = all.begin() + static_cast<std::ptrdiff_t>(std::min(count_max, all.size()));
  std::partial_sort(all.begin(), end, all.end(), [&](const auto& a, const auto& b) { return key(a) < key(b); });
  all.erase(end, all.end());
}

}  // namespace

void tally::tell(browse::search_page& page) const {
  page.categories = tree();
  page.facets = facets();
  page.lowest_price = std::min(lowest_price_, highest_price_);
  page.highest_price = highest_price_;
}

std::vector<browse::category_count> tally::tree() const {
  std::vector<std::uint32_t> counted;
  for (std::uint32_t number = 0; number < categories_.size(); ++number)
    if (categories_[number].families > 0) counted.push_back(number);
  const auto& all = in_.categories;
  if (counted.size() > categories_max)
    keep_first(counted, categories_max, [&](auto number) { return std::tie(all[number].depth, all[number].order); });
  std::ranges::sort(counted, [&](auto a, auto b) { return all[a].order < all[b].order; });
  std::vector<browse::category_count> tree;
  for (const auto number : counted)
    tree.push_back({all[number].path, all[number].name, all[number].depth, categories_[number].families});
  return tree;
}

std::vector<browse::facet> tally::facets() const {
  struct counted {
    std::int64_t families = 0;
    std::vector<std::uint32_t> traits;
  };
  std::vector<counted> by_facet(in_.facets.size());
  for (std::uint32_t trait = 0; trait < traits_.size(); ++trait) {
    if (traits_[trait].families == 0) continue;
    auto& facet = by_facet[in_.traits[trait].facet];
    facet.families += traits_[trait].families;
    facet.traits.push_back(trait);
  }
  std::erase_if(by_facet, [](const counted& one) { return one.traits.empty(); });
  keep_first(by_facet, facets_max, [&](const counted& one) {
    return std::pair(-one.families, std::string_view(in_.facets[in_.traits[one.traits.front()].facet]));
  });
  std::vector<browse::facet> facets;
  for (auto& one : by_facet) facets.push_back(facet_of(std::move(one.traits)));
  return facets;
}

browse::facet tally::facet_of(std::vector<std::uint32_t> traits) const {
  using commerce::product::attribute_type;
  const auto& all = in_.traits;
  browse::facet facet{.name = in_.facets[all[traits.front()].facet], .type = all[traits.front()].type};
  if (std::ranges::any_of(traits, [&](auto trait) { return all[trait].type != facet.type; }))
    facet.type = attribute_type::text;
  if (facet.type == attribute_type::number) {
    const auto [least, most] = std::ranges::minmax(traits, {}, [&](auto trait) { return all[trait].number; });
    facet.span = {all[least].value, all[most].value};
    return facet;
  }
  keep_first(traits, values_max, [&](auto trait) {
    return std::pair(-std::int64_t{traits_[trait].families}, std::string_view(all[trait].value));
  });
  for (const auto trait : traits) facet.values.push_back({all[trait].value, traits_[trait].families});
  return facet;
}

}  // namespace bv::catalogue::search
