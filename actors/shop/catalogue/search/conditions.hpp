#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "actors/shop/catalogue/search/index.hpp"

namespace bv::catalogue::search {

/// A set of filters: one bit for the price, one for the category, one for each facet that is filtered by.
using filters = std::uint64_t;
inline constexpr filters by_price = 1, by_category = 2;

/// A query in the numbers of an index, which must outlive it.
class conditions {
 public:
  /// Error: `filter_invalid`.
  static result<conditions> of(const index& in, const browse::search_catalogue& query,
                               const commerce::sale_prices& sales);

  [[nodiscard]] bool has_words(std::uint32_t item) const { return words_ == 0 || words_had_[item] == words_; }

  /// The current price. Null if it has none in the currency.
  [[nodiscard]] const index::price* price_of(std::uint32_t item) const {
    for (const auto& price : in_->items[item].prices.in(in_->prices)) {
      if (currency_ && price.currency != *currency_) continue;
      const auto* const sale = in_sale_[item] ? &sale_prices_.at(item) : nullptr;
      return sale && sale->currency == price.currency ? sale : &price;
    }
    return nullptr;
  }

  /// The filters that keep it out.
  [[nodiscard]] filters missed_by(const index::item& one, std::int64_t price) const {
    filters met = price >= price_min_ && price <= price_max_ ? by_price : 0;
    if (one.category != none && in_category_[one.category]) met |= by_category;
    if (asked_ > (by_price | by_category))
      for (const auto trait : one.traits.in(in_->traits_of_items)) met |= met_by_trait_[trait];
    return asked_ & ~met;
  }

  /// 0 if nobody filters by it.
  [[nodiscard]] filters filter_of(std::uint32_t facet) const { return filter_of_facet_[facet]; }

 private:
  explicit conditions(const index& in) : in_(&in) {}
  void ask_for_words(std::string_view text);
  void ask_for_category(std::string_view category);
  void ask_for_trait(std::uint32_t facet, std::string_view value);

  const index* in_;
  filters asked_ = by_price;
  std::uint8_t words_ = 0;
  std::vector<std::uint8_t> words_had_;  ///< by item: how many of the words it has, from the first on
  std::optional<std::uint32_t> currency_;
  std::vector<bool> in_sale_;                                    ///< by item
  std::unordered_map<std::uint32_t, index::price> sale_prices_;  ///< of those items
  std::int64_t price_min_ = 0, price_max_ = INT64_MAX;
  std::vector<std::uint8_t> in_category_;
  std::vector<filters> filter_of_facet_, met_by_trait_;
};

}  // namespace bv::catalogue::search
