# A customer's payments, newest first.
@0xb1e7c0a1d5f05204;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Status = import "/actors/shop/commerce/contracts/payment.capnp".Status;
using Provider = import "/actors/shop/commerce/contracts/means.capnp".Provider;

$Cxx.namespace("bv::commerce::payments_by_customer::wire");

struct PaymentRow {
  id @0 :Text $Bv.refers("payment");
  customer @1 :Text;
  orderId @2 :Text $Bv.refers("order");
  status @3 :Status;
  amount @4 :Money;
  refundedMinor @5 :Int64 $Bv.doc("Sum of the refunds, in minor units of the amount's currency.");
  requestedAt @6 :Int64 $Bv.instant;
  updatedAt @7 :Int64 $Bv.instant;
  provider @8 :Provider;
  transferReceived @9 :Bool $Bv.doc("Staff have recorded the receipt of the bank transfer.");
  repaidMinor @10 :Int64 $Bv.doc("What staff have transferred back to the customer.");
  toRepayMinor @11 :Int64 $Bv.doc("What staff have yet to transfer back.");
  failedRefunds @12 :UInt32 $Bv.doc("Number of refunds that failed and are still owed.");
  waitingRefunds @13 :UInt32 $Bv.doc("Number of refunds that are owed or pending.");
  providerReference @14 :Text $Bv.doc("The provider's ID for the payment, or the reference of the bank transfer.");
  reference @15 :Text $Bv.doc("What a charge without an order is for.");
}

struct MyPayments $Bv.doc("The caller's payments, newest first.")
    $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/payments") $Bv.scope("payment:read") $Bv.answers("PaymentPage") {
  limit @0 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct ListTransfersToRepay $Bv.doc("Payments by bank transfer of which staff have to transfer money back, by ID.")
    $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/payments/transfers/to-repay") $Bv.scope("payment:refund") $Bv.everybodys $Bv.answers("PaymentPage") {
  limit @0 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct PaymentPage {
  items @0 :List(PaymentRow);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
