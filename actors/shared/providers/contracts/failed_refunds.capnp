# The refunds that customers have not received and that staff have to act on.
@0xb1e7c0a1d5f0b006;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::providers::failed_refunds::wire");

struct FailedRefund {
  paymentId @0 :Text $Bv.refers("payment");
  refundId @1 :Text;
  amount @2 :Money;
  failure @3 :Text $Bv.doc("The provider's reason.");
  failedAt @4 :Int64 $Bv.instant;
}

struct ListFailedRefunds $Bv.doc("Refunds that failed and were neither retried nor settled, oldest refund first.")
    $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/failed-refunds") $Bv.scope("payment:refund") $Bv.everybodys $Bv.answers("FailedRefundPage") {
  limit @0 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct FailedRefundPage {
  items @0 :List(FailedRefund);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

# What the provider has returned for a payment, minus the sum of the payment's refunds.
struct Correction {
  minor @0 :Int64;
  changedAt @1 :Int64 $Bv.instant;
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
