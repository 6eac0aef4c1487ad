# Recent sales, and the funnel from cart to payment.
@0xc7d94e1b62a8f301;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::analytics::bv_analytics::wire");

enum BvSalesPeriod {
  hour @0;
  day @1;
  week @2;
  month @3;
}

struct GetBvLiveSales $Bv.doc("Carts, checkouts and payments of a period that ends now.")
    $Bv.route(method = "GET", path = "/api/bv/analytics/sales") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("BvLiveSales") {
  period @0 :BvSalesPeriod $Bv.doc("60 minutes, 24 hours, 7 days or 30 days, including the current one.");
}

struct BvSalesWindow {
  from @0 :Int64 $Bv.instant;
  until @1 :Int64 $Bv.instant $Bv.doc("Exclusive.");
  carts @2 :Int64 $Bv.doc("How often a shopper put an item into an empty cart.");
  checkouts @3 :Int64 $Bv.doc("Orders placed, including those that failed later.");
  payments @4 :Int64 $Bv.doc("Payments captured.");
  paid @5 :List(Money) $Bv.doc("The sum of these payments in each currency, before refunds.");
}

struct BvLiveSales {
  timeZone @0 :Text $Bv.doc("The shop's time zone, in which days are counted.");
  total @1 :BvSalesWindow $Bv.doc("The whole period.");
  windows @2 :List(BvSalesWindow) $Bv.doc("Each minute, hour or day, oldest first.");
  lag @3 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}
