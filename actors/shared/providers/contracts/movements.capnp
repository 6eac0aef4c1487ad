# The money that moved through providers, for staff and bookkeepers.
@0xb1e7c0a1d5f0b008;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using RefundStatus = import "/actors/shop/commerce/contracts/payment.capnp".RefundStatus;
using IntentStatus = import "/actors/wallet/contracts/intent.capnp".Status;
using Withdrawal = import "/actors/wallet/contracts/intent.capnp".Withdrawal;

$Cxx.namespace("bv::providers::movements::wire");

struct TopUpRow {
  id @0 :Text;
  wallet @1 :Text;
  amount @2 :Money;
  status @3 :IntentStatus;
  askedAt @4 :Int64 $Bv.instant;
  updatedAt @5 :Int64 $Bv.instant;
  providerReference @6 :Text;
  withdrawals @7 :List(Withdrawal) $Bv.key("id");
}

enum MovementKind { refund @0; topUpRefund @1; transferReceived @2; transferRepaid @3; }

# Captures and disputes have tables of their own.
struct Movement {
  kind @0 :MovementKind;
  paymentId @1 :Text;
  refundId @2 :Text;
  amount @3 :Money;
  status @4 :RefundStatus;
  providerReference @5 :Text;
  failure @6 :Text;
  at @7 :Int64 $Bv.instant;
}

enum WaitingCause {
  providerNotResponding @0;
  pendingAtProvider @1;
  failedAtProvider @2;
  shopAccountTooLow @3;
  ledgerTransferPending @4;
  bankTransferDue @5;
}

struct WaitingRefund {
  paymentId @0 :Text $Bv.refers("payment");
  orderId @1 :Text $Bv.doc("Empty for a charge.");
  refundId @2 :Text;
  amount @3 :Money;
  since @4 :Int64 $Bv.instant;
  cause @5 :WaitingCause;
  action @6 :Text $Bv.doc("What staff can do, in English.");
}

struct ListWaitingRefunds $Bv.doc("Refunds that are booked and have not reached the customer, oldest first. An empty page is not necessarily the last.")
    $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/waiting-refunds") $Bv.scope("payment:refund") $Bv.everybodys $Bv.answers("WaitingRefundPage") {
  limit @0 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct WaitingRefundPage {
  items @0 :List(WaitingRefund);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct PaymentsAsCsv $Bv.doc("The payments, top-ups, refunds and disputes in a range of days, one per row, oldest first.") $Bv.rejects([.daysInvalid, .tooManyOrders])
    $Bv.route(method = "GET", path = "/api/reports/payments.csv") $Bv.scope("payment:read") $Bv.everybodys $Bv.answers("PaymentsFile") {
  from @0 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The first day; defaults to six days before the last.") $Bv.example("\"2026-11-01\"");
  until @1 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The last day; defaults to today.") $Bv.example("\"2026-11-30\"");
}

struct PaymentsFile $Bv.file $Bv.mediaTypes(["text/csv"]) {
  mediaType @0 :Text;
  content @1 :Data;
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
const tooManyOrders :Bv.Rejection = (code = "too_many_orders", why = "The range of days contains too many payments.");
const daysInvalid :Bv.Rejection = (code = "days_invalid", why = "The dates are invalid, in the wrong order, or too far apart.");
