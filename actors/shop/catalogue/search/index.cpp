#include "actors/shop/catalogue/search/index.hpp"

#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <charconv>
#include <cmath>

namespace bv::catalogue::search {
namespace {

constexpr timestamp never{INT64_MAX};

template <class Array>
run next_in(const Array& all, std::size_t size) {
  return {static_cast<std::uint32_t>(all.size()), static_cast<std::uint32_t>(size)};
}

template <class Array, class Elements>
run keep(Array& all, const Elements& more) {
  const auto kept = next_in(all, more.size());
  all.insert(all.end(), more.begin(), more.end());
  return kept;
}

std::uint32_t category_number(index& in, std::string_view category) {
  auto number = none;
  std::string path;
  for (const auto& step : common::category_steps(category)) {
    const auto parent = number;
    path = parent == none ? step : in.categories[parent].path + " > " + step;
    number = in.category_numbers.of(common::category_key(path));
    if (number < in.categories.size()) continue;
    const auto above = parent == none ? bytes() : in.categories[parent].order;
    in.categories.push_back({parent, parent == none ? 0 : in.categories[parent].depth + 1, step, path,
                             above + common::sort_key(step) + '\0'});
  }
  return number;
}

std::uint32_t trait_number(index& in, const commerce::product::attribute& one) {
  const auto facet = in.facet_numbers.of(common::folded(one.name));
  if (facet == in.facets.size()) in.facets.push_back(one.name);
  const auto number = in.trait_numbers.of(trait_key(facet, one.value));
  if (number == in.traits.size()) in.traits.push_back({facet, one.type, number_in(one.value), one.value});
  in.traits[number].type = one.type;  // who has corrected a type wants to see it
  return number;
}

}  // namespace

std::string trait_key(std::uint32_t facet, std::string_view value) {
  return std::to_string(facet) + ':' + common::folded(value);
}

double number_in(std::string_view text) {
  double number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed);
  return read.ec == std::errc() && read.ptr == text.data() + text.size() ? number : std::nan("");
}

void index::add(const card& of) {
  ++cards_since_packed;
  if (const auto old = item_of_product.extract(of.id)) items[old.mapped()].due = never;
  if (!of.listed || of.from == never) return;

  const auto number = static_cast<std::uint32_t>(items.size());
  const auto family = family_numbers.of(of.family.empty() ? "/" + of.id : of.family);
  if (family == families.size()) families.push_back(none);
  items.push_back({.due = of.from,
                   .created_at = of.created_at,
                   .sibling = std::exchange(families[family], number),
                   .category = category_number(*this, of.category),
                   .id = keep(texts, of.id),
                   .prices = next_in(prices, of.prices.size()),
                   .names = next_in(names, of.names.size()),
                   .traits = next_in(traits_of_items, of.traits.size())});
  item_of_product.emplace(of.id, number);
  for (const auto& one : of.prices) prices.push_back({one.minor, currency_numbers.of(one.currency)});
  for (const auto& one : of.names) {
    names.push_back({language_numbers.of(one.language), keep(texts, one.key)});
    if (names.back().language == languages.size()) languages.push_back(one.language);
  }
  for (const auto& one : of.traits) traits_of_items.push_back(trait_number(*this, one));
  for (const auto& word : of.words) items_by_word[word].push_back(number);
}

void index::pack_if_scattered() {
  constexpr std::size_t scattered_share_max = 16;  // one in so many
  if (cards_since_packed <= items.size() / scattered_share_max) return;
  cards_since_packed = 0;
  const auto old_items = std::exchange(items, {});
  const auto old_prices = std::exchange(prices, {});
  const auto old_names = std::exchange(names, {});
  const auto old_traits = std::exchange(traits_of_items, {});
  const auto old_texts = std::exchange(texts, {});
  std::vector<std::uint32_t> moved_to(old_items.size(), none);
  for (auto& newest : families)
    for (auto old = std::exchange(newest, none); old != none; old = old_items[old].sibling) {
      auto one = old_items[old];
      if (one.due == never) continue;
      moved_to[old] = static_cast<std::uint32_t>(items.size());
      one.sibling = std::exchange(newest, moved_to[old]);
      one.id = keep(texts, one.id.in(old_texts));
      one.prices = keep(prices, one.prices.in(old_prices));
      one.traits = keep(traits_of_items, one.traits.in(old_traits));
      one.names = keep(names, one.names.in(old_names));
      for (auto& its : std::span(names).last(one.names.size)) its.key = keep(texts, its.key.in(old_texts));
      items.push_back(one);
    }
  for (auto& [id, number] : item_of_product) number = moved_to[number];
  for (auto& [word, numbers] : items_by_word) {
    for (auto& number : numbers) number = moved_to[number];
    std::erase(numbers, none);
  }
  std::erase_if(items_by_word, [](const auto& word) { return word.second.empty(); });
}

}  // namespace bv::catalogue::search
