#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "actors/shop/commerce/rules/lines.hpp"

namespace bv::commerce {

/// A line, and what else its price in an order depends on.
struct goods : line {
  std::string category{}, tax_class{};
  std::uint32_t grams_each = 0;
  std::int64_t available = 0;
  std::string sale{};    ///< whose price it has
  bool claimed = false;  ///< of that sale's quota
  bool without_shipping = false;

  [[nodiscard]] std::int64_t worth_minor() const { return unit_price.minor * quantity; }
};

inline bool needs_shipping(std::span<const goods> bought) {
  return !std::ranges::all_of(bought, &goods::without_shipping);
}

/// So many units as they are offered now to the owner of the cart that decides: in `currency` if they have a price in it.
/// Errors: `product_unknown`, `claim_needed`.
result<goods> offered(const std::string& sku, std::uint32_t quantity, std::string_view currency,
                      std::string_view language, const runtime::context& about);

/// Error: `product_unknown`.
result<void> require_offered(const std::string& sku, const runtime::context& about);

}  // namespace bv::commerce
