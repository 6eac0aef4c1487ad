# Orders, newest first: a customer's history, and the work list of the people who ship.
@0xb1e7c0a1d5f05203;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Status = import "/actors/shop/commerce/contracts/order.capnp".Status;
using Request = import "/actors/shop/commerce/contracts/order.capnp".Request;

$Cxx.namespace("bv::commerce::orders_by_customer::wire");

# Decisions of other domains find it in the read model `orders_by_customer`, under the key `o/TENANT/ID`.
struct OrderRow {
  id @0 :Text $Bv.refers("order");
  customer @1 :Text;
  status @2 :Status;
  total @3 :Money;
  lineCount @4 :UInt32;
  paymentId @5 :Text $Bv.refers("payment");
  reason @6 :Text $Bv.personal $Bv.doc("Why it was cancelled or refunded; empty otherwise.");
  placedAt @7 :Int64 $Bv.instant;
  updatedAt @8 :Int64 $Bv.instant;
  request @9 :Request $Bv.doc("The customer's pending request.");
  refundedMinor @10 :Int64 $Bv.doc("Total refunded, in minor units of the total's currency.");
  number @11 :Text;
  country @12 :Text $Bv.doc("Destination country; empty if the order has no address.");
  returnsOpen @13 :UInt32 $Bv.doc("Returns that staff have to act on.");
  customerName @14 :Text $Bv.personal $Bv.optional $Bv.doc("The name in the billing address, or else in the shipping address.");
  email @15 :Text $Bv.personal $Bv.optional $Bv.doc("The e-mail address given at checkout. For callers with person:read:any it defaults to the account's.");
}

struct MyOrders $Bv.doc("The caller's orders, newest first, including those placed as a guest before logging in.")
    $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/orders/me") $Bv.scope("order:read") $Bv.answers("OrderPage") {
  limit @0 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct ListOrders $Bv.doc("Orders of all customers, newest first.")
    $Bv.rejects([.cursorInvalid, .tooManyOrders])
    $Bv.route(method = "GET", path = "/api/orders") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("OrderPage") {
  status @0 :Status $Bv.doc("Filters by status; `unplaced` or absent for all.");
  limit @1 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page, with the same status and request.");
  request @3 :Request $Bv.doc("Filters by pending request, such as `refund`; `none` or absent for all.");
  text @4 :Text $Bv.optional $Bv.maxLength(200)
      $Bv.doc("An order number, order ID or invoice number; or words from the customer, addresses, goods, coupons and tracking codes.");
  from @5 :Int64 $Bv.instant $Bv.doc("Only orders placed at or after this time.");
  until @6 :Int64 $Bv.instant $Bv.doc("Only orders placed before this time.");
  country @7 :Text $Bv.optional $Bv.maxLength(2);
  returnsOpen @8 :Bool $Bv.doc("Only orders with a return that staff have to act on.");
  withTotals @9 :Bool $Bv.doc("Includes totals for all matching orders, not only this page.");
}

struct OrderSum {
  orders @0 :UInt32;
  total @1 :Money;
  refundedMinor @2 :Int64;
}

struct OrderPage {
  items @0 :List(OrderRow);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page. A short page is not necessarily the last.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
  totals @3 :List(OrderSum) $Bv.optional $Bv.doc("One total per currency, if requested.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
const tooManyOrders :Bv.Rejection = (code = "too_many_orders", why = "Too many orders to total. Request a shorter period.");
