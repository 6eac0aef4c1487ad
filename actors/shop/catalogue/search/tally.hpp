#pragma once

#include <cstdint>
#include <vector>

#include "actors/shop/catalogue/search/conditions.hpp"

namespace bv::catalogue::search {

/// Counts families by category and by facet, each as if its own filter had not been asked for. The items of a family
/// have to come one after the other.
class tally {
 public:
  tally(const index& in, const conditions& asked)
      : in_(in), asked_(asked), categories_(in.categories.size()), traits_(in.traits.size()) {}

  /// Of an item that one filter at most has `missed`.
  void count(std::uint32_t family, const index::item& one, std::int64_t price, filters missed) {
    if ((missed & ~by_price) == 0) {
      lowest_price_ = std::min(lowest_price_, price);
      highest_price_ = std::max(highest_price_, price);
    }
    if ((missed & ~by_category) == 0)
      for (auto at = one.category; at != none; at = in_.categories[at].parent) categories_[at].add(family);
    if (missed == by_price || missed == by_category) return;
    for (const auto trait : one.traits.in(in_.traits_of_items))
      if (missed == 0 || missed == asked_.filter_of(in_.traits[trait].facet)) traits_[trait].add(family);
  }

  /// Fills in categories, facets and prices.
  void tell(browse::search_page& page) const;

 private:
  struct counter {
    std::uint32_t families = 0, last = none;
    void add(std::uint32_t family) {
      families += family != last;
      last = family;
    }
  };

  [[nodiscard]] std::vector<browse::category_count> tree() const;
  [[nodiscard]] std::vector<browse::facet> facets() const;
  [[nodiscard]] browse::facet facet_of(std::vector<std::uint32_t> traits) const;

  const index& in_;
  const conditions& asked_;
  std::vector<counter> categories_, traits_;
  std::int64_t lowest_price_ = INT64_MAX, highest_price_ = 0;
};

}  // namespace bv::catalogue::search
