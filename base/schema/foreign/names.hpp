#pragma once

#include <set>
#include <string>
#include <string_view>

namespace bv::schema {

// What other type systems call the things of a contract.

/// coupon_book and couponBook give CouponBook.
std::string pascal_case(std::string_view name);
/// coupon_book and CouponBook give couponBook.
std::string camel_case(std::string_view name);
/// darkGreen and dark_green give DARK_GREEN.
std::string capital_case(std::string_view name);
/// actors/shop/commerce/contracts/product_search.capnp gives product_search. It is a name in any language.
std::string file_stem(std::string_view home);

/// Names that must differ. No contract keeps a node from starting because of a word that it has chosen.
class name_pool {
 public:
  /// `wanted`; if somebody has that, the same with the first number from 2 on that is free.
  std::string claim(const std::string& wanted);
  [[nodiscard]] bool has(const std::string& name) const { return taken_.contains(name); }

 private:
  std::set<std::string> taken_;
};

}  // namespace bv::schema
