# Orders, newest first: a customer's history, and the work list of the people who ship.
@0xb1e7c0a1d5f05203;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Status = import "/actors/shop/commerce/contracts/order.capnp".Status;
using Request = import "/actors/shop/commerce/contracts/order.capnp".Request;

$Cxx.namespace("bv::commerce::orders_by_customer::wire");

struct OrderRow {
  id @0 :Text $Bv.refers("order");
  customer @1 :Text;
  status @2 :Status;
  total @3 :Money;
  lineCount @4 :UInt32;
  paymentId @5 :Text $Bv.refers("payment");
  reason @6 :Text $Bv.doc("Why it was cancelled or refunded; empty otherwise.");
  placedAt @7 :Int64 $Bv.instant;
  updatedAt @8 :Int64 $Bv.instant;
  request @9 :Request $Bv.doc("What the customer has asked for and is not decided or done yet.");
  refundedMinor @10 :Int64 $Bv.doc("Sum of what went back, in minor units of the total's currency.");
  number @11 :Text;
  country @12 :Text $Bv.doc("Where it goes; empty if it has no address.");
  returnsOpen @13 :UInt32 $Bv.doc("Returns that staff have to act on.");
}

struct MyOrders $Bv.doc("The caller's orders, newest first.")
    $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/orders/me") $Bv.scope("order:read") $Bv.answers("OrderPage") {
  limit @0 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
}

struct ListOrders $Bv.doc("Everybody's orders, newest first.")
    $Bv.rejects([.cursorInvalid, .tooManyOrders])
    $Bv.route(method = "GET", path = "/api/orders") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("OrderPage") {
  status @0 :Status $Bv.doc("Only these; `unplaced` or absent for all.");
  limit @1 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before, with the same status and request.");
  request @3 :Request $Bv.doc("Only those whose customer waits for this, as `refund`; `none` or absent for all.");
  text @4 :Text $Bv.optional $Bv.maxLength(200)
      $Bv.doc("Its number, its id or its invoice's number; or words of its customer, addresses, goods, coupons and tracking codes.");
  from @5 :Int64 $Bv.instant $Bv.doc("Placed then or later.");
  until @6 :Int64 $Bv.instant $Bv.doc("Placed before.");
  country @7 :Text $Bv.optional $Bv.maxLength(2);
  returnsOpen @8 :Bool $Bv.doc("Only those with a return that staff have to act on.");
  withTotals @9 :Bool $Bv.doc("Sums up all that match, not only this page.");
}

struct OrderSum {
  orders @0 :UInt32;
  total @1 :Money;
  refundedMinor @2 :Int64;
}

struct OrderPage {
  items @0 :List(OrderRow);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page. A page may be short and yet have one.");
  lag @2 :UInt64 $Bv.doc("Events that the view is behind.");
  totals @3 :List(OrderSum) $Bv.optional $Bv.doc("One for each currency, if they were asked for.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor is not one that this list has given.");
const tooManyOrders :Bv.Rejection = (code = "too_many_orders", why = "Too many would have to be summed up: ask for a shorter time.");
