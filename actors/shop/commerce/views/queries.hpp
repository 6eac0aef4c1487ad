#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <memory>

namespace bv::commerce {

using common::view_handle;

std::unique_ptr<runtime::query_handler> make_list_stock(view_handle stock_view);
std::unique_ptr<runtime::query_handler> make_search_products(view_handle product_search);
std::unique_ptr<runtime::query_handler> make_my_orders(view_handle orders_by_customer);
std::unique_ptr<runtime::query_handler> make_list_orders(view_handle orders_by_customer);
std::unique_ptr<runtime::query_handler> make_picking_list(view_handle orders_by_customer);
std::unique_ptr<runtime::query_handler> make_list_invoices(view_handle orders_by_customer);
std::unique_ptr<runtime::query_handler> make_print_invoice(view_handle orders_by_customer);
std::unique_ptr<runtime::query_handler> make_my_invoice(view_handle orders_by_customer);
std::unique_ptr<runtime::query_handler> make_sales_report(view_handle orders_by_customer);
std::unique_ptr<runtime::query_handler> make_running_out(view_handle orders_by_customer);
std::unique_ptr<runtime::query_handler> make_tax_by_rate(view_handle orders_by_customer);
std::unique_ptr<runtime::query_handler> make_orders_as_csv(view_handle orders_by_customer);
std::unique_ptr<runtime::query_handler> make_invoices_as_csv(view_handle orders_by_customer);
std::unique_ptr<runtime::query_handler> make_check_tax_settings(view_handle stock_view);
std::unique_ptr<runtime::query_handler> make_country_regions(view_handle stock_view);
std::unique_ptr<runtime::query_handler> make_list_promotions(view_handle offers);
std::unique_ptr<runtime::query_handler> make_list_sales(view_handle offers);
std::unique_ptr<runtime::query_handler> make_my_payments(view_handle payments_by_customer);
std::unique_ptr<runtime::query_handler> make_list_transfers_to_repay(view_handle payments_by_customer);

}  // namespace bv::commerce
