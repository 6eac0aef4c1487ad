# What the shop's rules are told by the config. What is not configured is as below.
@0xb1e7c0a1d5f05102;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::commerce::settings::wire");

struct ShopRules {
  orderLinesMax @0 :UInt32 = 50 $Bv.doc("Lines of an order, and so of a cart.");
  itemQuantityMax @1 :UInt32 = 10 $Bv.doc("Units of one product in an order.");
  reservationMinutes @2 :UInt32 = 5 $Bv.doc("How long goods are held for somebody who has not paid.");
  paymentMinutes @3 :UInt32 = 30 $Bv.doc("How long an order waits for its money.");
  reorderPoint @4 :Int64 = 10 $Bv.doc("At or below so many available units somebody has to reorder.");
}

# Of orders in one currency, in its minor units.
struct OrderWorth {
  minMinor @0 :Int64;
  maxMinor @1 :Int64;
}
