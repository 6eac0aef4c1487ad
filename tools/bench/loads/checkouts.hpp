#pragma once

#include <cstdint>
#include <string>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "tools/bench/harness/bench_result.hpp"
#include "tools/bench/loads/shop.hpp"

namespace bv::bench {

/// What the shop has to be stocked with, and the lines of a cart.
inline constexpr std::uint32_t checkout_skus = 1'000, checkout_units = 1'000'000, checkout_lines = 2;

std::string order_id(std::uint64_t number);
std::string sku_of_line(std::uint64_t cart, std::uint64_t line);

/// Each of the first `orders` is paid or came to nothing, with its payment; the shelves hold what the paid ones left.
/// Gives how many were paid. Error `check_failed`.
result<std::uint64_t> audit_orders(shop& in, std::uint64_t orders);

/// Whole checkouts, 256 at a time: each is a saga over two shelves, an order, a payment, the payment processor and the
/// cart. One in ten is declined and undone.
class checkout_load {
 public:
  /// `as`: what each checkout says besides its order's id.
  explicit checkout_load(shop& in, commerce::cart::checkout as = {}) : in_(in), as_(std::move(as)) {}

  /// Fills carts, and then measures; each run has carts and orders of its own. Tells all but a name and a reference.
  /// Error `check_failed`.
  result<bench_result> run(double seconds);
  [[nodiscard]] std::uint64_t paid() const { return paid_; }

 private:
  shop& in_;
  const commerce::cart::checkout as_;
  std::uint64_t filled_ = 0, ordered_ = 0, paid_ = 0;
};

}  // namespace bv::bench
