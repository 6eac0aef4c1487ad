#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "actors/shop/commerce/contracts/product.hpp"

/// Lets a search filter and sort by the price that it shows. A sale begins and ends without an event, so prices cannot
/// be indexed. A search's read model lists the sales by their end instead, and each query looks up those that are left.
/// The rows use the key prefixes `s/` and `e/`.
namespace bv::commerce {

/// The events that index_sale() needs.
runtime::event_interest sale_index_interest();
result<void> index_sale(const runtime::logged_event& logged, runtime::projection_rows& rows);

/// By product ID.
using sale_prices = std::map<std::string, common::money, std::less<>>;
result<sale_prices> running_sale_prices(const runtime::projection_view& view, const runtime::asking& from,
                                        std::string_view tenant);

/// The compare-at price, if it is in the currency of `price` and higher.
std::optional<common::money> shown_compare_at_price(const std::optional<product::details>& details,
                                                    const common::money& price);

}  // namespace bv::commerce
