#pragma once

#include <bitvelocity/aggregate.hpp>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/shop/commerce/contracts/offers.hpp"
#include "actors/shop/commerce/contracts/shop.hpp"

namespace bv::commerce {

/// The id of the shop's terms, and of its book of invoices.
inline constexpr std::string_view the_shop = "main";

/// Each checkout looks at all of them.
inline constexpr std::size_t automatic_promotions_max = 50;
inline constexpr std::size_t sales_of_a_product_max = 16;

/// Null if the shop has none.
std::shared_ptr<const shop::terms> find_terms(const runtime::facts& known, std::string_view tenant);

// Codes are as as_code() gives them.
std::optional<offers::promotion_row> find_promotion(const runtime::context& about, std::string_view code);
std::vector<std::string> automatic_codes(const runtime::context& about);
std::uint32_t uses_by(const runtime::context& about, std::string_view code, std::string_view customer);

bool has_ended(const promotion::offer& offer, timestamp now);
/// What withdrawing makes of it.
void end(promotion::offer& offer, timestamp now);

/// Those to come, and some that are over.
keyed_list<offers::sale_row, &offers::sale_row::id> sales_of(const runtime::facts& known, std::string_view tenant,
                                                             std::string_view sku);
/// It is its time, and its quota is not sold.
bool is_running(const offers::sale_row& sale, timestamp now);
std::optional<sale::hold> find_hold(const runtime::context& about, std::string_view sale, std::string_view customer);

struct sale_price {
  std::string sale;
  common::money price;
  timestamp until;
  bool needs_claim = false;
};
/// Of the sale that runs.
std::optional<sale_price> sale_price_of(const runtime::facts& known, std::string_view tenant, std::string_view sku,
                                        timestamp now);

}  // namespace bv::commerce
