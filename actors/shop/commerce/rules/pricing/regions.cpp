#include "actors/shop/commerce/rules/pricing/regions.hpp"

#include <algorithm>
#include <vector>

#include "actors/shop/commerce/rules/address.hpp"

namespace bv::commerce {
namespace {

/// More levels than ISO 3166-2 has. It ends the search if the data has a cycle.
constexpr int region_levels_max = 4;

std::string_view take_region_field(std::string_view& text, char separator) {
  const auto field = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), field.size() + 1));
  return field;
}

std::vector<iso_region> parse_region_rows() {
  std::vector<iso_region> all;
  for (std::string_view rows : iso_region_rows())
    while (!rows.empty())
      all.push_back({take_region_field(rows, '\t'), take_region_field(rows, '\t'), take_region_field(rows, '\t'),
                     take_region_field(rows, '\n')});
  return all;
}

const iso_region* region_with_code(std::string_view country, std::string_view code) {
  const auto all = regions_of(country);
  const auto found = std::ranges::lower_bound(all, code, {}, &iso_region::code);
  return found != all.end() && found->code == code ? &*found : nullptr;
}

std::string region_search_key(std::string_view typed) {
  auto key = as_code(typed);
  std::erase_if(key, [](char c) { return std::string_view(" -.,'`()/").find(c) != std::string_view::npos; });
  return key;
}

const iso_region* region_with_key(std::string_view country, const std::string& key) {
  if (key.empty()) return nullptr;
  if (const auto* const by_code = region_with_code(country, key)) return by_code;
  const auto all = regions_of(country);
  std::vector<const iso_region*> named;
  for (const auto& region : all)
    for (auto names = region.names; !names.empty();)
      if (region_search_key(take_region_field(names, '|')) == key) named.push_back(&region), names = {};
  if (named.size() > 1)
    std::erase_if(named, [&](const iso_region* region) {
      return std::ranges::count(all, region->code, &iso_region::parent) > 0;
    });
  return named.size() == 1 ? named.front() : nullptr;
}

}  // namespace

std::span<const iso_region> regions_of(std::string_view country) {
  static const auto all = parse_region_rows();
  const auto found = std::ranges::equal_range(all, country, {}, &iso_region::country);
  return {found.begin(), found.end()};
}

const iso_region* find_region(std::string_view country, std::string_view typed) {
  if (typed.empty()) return nullptr;
  if (const auto* const found = region_with_key(country, region_search_key(typed))) return found;
  const auto code = as_code(typed);
  const auto separator = code.find_first_of("- ");
  if (separator == code.npos || code.substr(0, separator) != country) return nullptr;
  return region_with_key(country, region_search_key(code.substr(separator)));
}

std::string region_code(std::string_view country, std::string_view typed) {
  const auto* const found = find_region(country, typed);
  return found ? std::string(found->code) : as_code(typed);
}

bool is_part_of(std::string_view country, std::string_view inner, std::string_view outer) {
  const auto* region = region_with_code(country, inner);
  for (int level = 0; region && !region->parent.empty() && level < region_levels_max; ++level) {
    if (region->parent == outer) return true;
    region = region_with_code(country, region->parent);
  }
  return false;
}

std::string region_hint(std::string_view country) {
  if (regions_of(country).empty()) return "ISO 3166-2 lists no regions for this country";
  return "use a code or name from /api/catalog/regions?country=" + std::string(country);
}

}  // namespace bv::commerce
