#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "actors/shop/catalogue/contracts/browse.hpp"
#include "actors/shop/catalogue/contracts/listing.hpp"
#include "actors/shop/commerce/views/sale_index.hpp"

/// The search with facets. Counting them takes a look at every product that might be found, so all that this needs
/// lies in a few arrays of numbers, and a search is one pass over them (ADR 0022).
namespace bv::catalogue::search {

inline constexpr std::uint32_t none = UINT32_MAX;

/// Gives texts the numbers 0, 1, 2 … in the order in which they come.
class numbering {
 public:
  std::uint32_t of(const std::string& text) {
    return numbers_.try_emplace(text, static_cast<std::uint32_t>(numbers_.size())).first->second;
  }
  [[nodiscard]] std::uint32_t find(const std::string& text) const {
    const auto found = numbers_.find(text);
    return found == numbers_.end() ? none : found->second;
  }

 private:
  std::unordered_map<std::string, std::uint32_t> numbers_;
};

/// A stretch of one of the index's arrays.
struct run {
  std::uint32_t first = 0, size = 0;

  template <class Element>
  std::span<const Element> in(const std::vector<Element>& all) const {
    return {all.data() + first, size};
  }
  [[nodiscard]] std::string_view in(const std::string& all) const { return {all.data() + first, size}; }
};

/// A tenant's cards. A product that changes gets a new item, and its old one is never due.
struct index {
  struct item {
    timestamp due;  ///< from when it is found
    timestamp created_at;
    std::uint32_t sibling = none;  ///< the item of its family that came before it
    std::uint32_t category = none;
    run id;  ///< in `texts`
    run prices, names, traits;
  };
  struct price {
    std::int64_t minor;
    std::uint32_t currency;
  };
  struct name {
    std::uint32_t language;
    run key;  ///< in `texts`
  };
  /// One value of one facet.
  struct trait {
    std::uint32_t facet;
    commerce::product::attribute_type type;
    double number;      ///< if it reads as one, else NaN
    std::string value;  ///< as it was first written
  };
  struct category {
    std::uint32_t parent, depth;
    std::string name, path;
    bytes order;  ///< sorts it behind its parent, and among its siblings as people do
  };

  /// Takes the card in, in place of the product's last one.
  void add(const card& of);

  /// Drops the old items and lays those of each family side by side, if many cards have come since it last did. They come
  /// shard by shard, and a pass that has to jump between them takes several times as long.
  void pack_if_scattered();

  std::size_t cards_since_packed = 0;

  std::vector<item> items;
  std::vector<std::uint32_t> families;  ///< the newest item of each; a product without a family is one
  std::vector<price> prices;
  std::vector<name> names;
  std::vector<std::uint32_t> traits_of_items;
  std::string texts;
  std::map<std::string, std::vector<std::uint32_t>, std::less<>> items_by_word;

  std::vector<trait> traits;
  std::vector<category> categories;
  std::vector<std::string> facets, languages;
  numbering trait_numbers, category_numbers, facet_numbers, language_numbers, currency_numbers, family_numbers;
  std::unordered_map<std::string, std::uint32_t> item_of_product;
};

/// What `trait_numbers` knows a facet's value by.
std::string trait_key(std::uint32_t facet, std::string_view value);

/// NaN if the text is no number.
double number_in(std::string_view text);

struct matching_variant {
  std::string product_id;
  bool keeps_order = true;  ///< it can be shown for its family without making the page look unsorted
};

/// A page without its items, and the products that belong there.
struct found {
  browse::search_page page;
  /// For each item, the matching variants of its family in the requested order.
  std::vector<std::vector<matching_variant>> families;
};

/// Errors: `cursor_invalid`, `filter_invalid`.
result<found> find(const index& in, const browse::search_catalogue& query, timestamp now,
                   const commerce::sale_prices& sales);

}  // namespace bv::catalogue::search
