#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/retained_invoices.hpp"
#include "actors/shop/commerce/rules/orders/open_items.hpp"
#include "actors/shop/commerce/rules/sample_data.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "actors/shop/commerce/sagas/commerce_sagas.hpp"
#include "actors/shop/commerce/views/queries.hpp"

namespace bv::commerce {

bv::domain domain() {
  auto made =
      bv::domain("commerce")
          .aggregate(aggregates())
          .view(make_stock_view(), {make_list_stock, make_check_tax_settings, make_country_regions})
          .view(make_product_search(), {make_search_products})
          .view(make_orders_by_customer(), {make_my_orders, make_list_orders, make_picking_list, make_list_invoices,
                                            make_print_invoice, make_my_invoice, make_sales_report, make_running_out,
                                            make_tax_by_rate, make_orders_as_csv, make_invoices_as_csv})
          .view(make_order_guests(), {})
          .view(make_offers(), {make_list_promotions, make_list_sales})
          .view(make_payments_by_customer(), {make_my_payments, make_list_transfers_to_repay})
          .saga(commerce_sagas::definitions())
          .reaction(commerce_sagas::reactions())
          .delivery(commerce_sagas::invoices_to_number())
          .sample(sample_catalogue())
          .configured({shop_table(), [](const config::values& all) { return settings_of(all.of<shop_choices>()); }});
  made.open_item = open_item;
  made.retained = retained_invoice;
  return made;
}

}  // namespace bv::commerce
