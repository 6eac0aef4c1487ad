# What the shop's rules are told by the config. What is not configured is as below.
@0xb1e7c0a1d5f05102;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::commerce::settings::wire");

struct ShopRules {
  orderLinesMax @0 :UInt32 = 50 $Bv.doc("Maximum number of lines in an order.");
  itemQuantityMax @1 :UInt32 = 10 $Bv.doc("Maximum units of one product in an order.");
  reservationMinutes @2 :UInt32 = 5 $Bv.doc("How long goods stay reserved before payment.");
  paymentMinutes @3 :UInt32 = 30 $Bv.doc("How long an order waits for payment.");
  reorderPoint @4 :Int64 = 10 $Bv.doc("Stock needs reordering at or below this number of available units.");
  cartLinesMax @5 :UInt32 $Bv.doc("Maximum number of lines in a cart. 0: 100, or orderLinesMax if that is not the default.");
  checkoutSeconds @6 :UInt32 = 900 $Bv.doc("How long a checkout waits for an authorization that does not involve the customer.");
}

# Of orders in one currency, in its minor units.
struct OrderWorth {
  minMinor @0 :Int64;
  maxMinor @1 :Int64;
}
