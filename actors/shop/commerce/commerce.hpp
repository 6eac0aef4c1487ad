#pragma once

#include <bitvelocity/domain.hpp>
#include <memory>

#include "actors/commerce_aggregates.hpp"

namespace bv::commerce {

/// The shop: what a node, the simulator and the tools know of it.
bv::domain domain();

/// Carts look products up in `stock_view`: a node that serves carts must offer it as facts.
std::unique_ptr<runtime::projection> make_stock_view();
std::unique_ptr<runtime::projection> make_product_search();
std::unique_ptr<runtime::projection> make_offers();
std::unique_ptr<runtime::projection> make_orders_by_customer();
std::unique_ptr<runtime::projection> make_order_guests();
std::unique_ptr<runtime::projection> make_payments_by_customer();

}  // namespace bv::commerce
