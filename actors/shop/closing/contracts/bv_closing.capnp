# The rows and queries of the end-of-day job, and the input of its workflow.
@0xa4d3b1d9adf5daf6;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using DayEnd = import "/actors/shop/closing/contracts/bv_day_end.capnp";

$Cxx.namespace("bv::closing::bv_closing::wire");

struct DayEndRun { rechecks @0 :UInt32 $Bv.doc("How often the open day was checked and had a difference."); }
struct PaymentRefund { paymentId @0 :Text; refundId @1 :Text; minor @2 :Int64; }

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
const daysInvalid :Bv.Rejection = (code = "days_invalid", why = "The dates are invalid, in the wrong order, or too far apart.");

struct ListBvClosedDays $Bv.doc("The closed days in a range, newest first.") $Bv.rejects([.daysInvalid])
    $Bv.route(method = "GET", path = "/api/bv/day-end/days") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("BvClosedDays") {
  from @0 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The first day; defaults to six days before the last.") $Bv.example("\"2026-11-01\"");
  until @1 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The last day; defaults to today.") $Bv.example("\"2026-11-30\"");
}

struct BvClosedDays {
  items @0 :List(DayEnd.ClosedDay);
  lag @1 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct GetBvOpenDay $Bv.doc("The day that the end-of-day job closes next.")
    $Bv.route(method = "GET", path = "/api/bv/day-end/open-day") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("BvOpenDay") {}

struct BvOpenDay {
  period @0 :DayEnd.Period $Bv.optional $Bv.doc("Absent if the job is disabled.");
  previousDay @1 :Text $Bv.doc("The last closed day; empty if there is none.");
  scheduled @2 :Bool $Bv.doc("The schedule is set for the period's time zone.");
  lag @3 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
  shopName @4 :Text $Bv.doc("Empty if the job is disabled, or the store settings name no seller.");
}

struct CheckBvBooks $Bv.doc("Compares the sales report with the payments, the invoices and the ledger. Add up all pages.")
    $Bv.rejects([.cursorInvalid, .daysInvalid])
    $Bv.route(method = "GET", path = "/api/bv/day-end/check") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("BvBookCheck") {
  begins @0 :Int64 $Bv.instant $Bv.doc("Rounded down to a quarter of an hour.");
  ends @1 :Int64 $Bv.instant $Bv.doc("Exclusive, and rounded in the same way.");
  limit @2 :UInt32 = 10000 $Bv.min(1) $Bv.max(10000) $Bv.doc("Maximum number of payments, refunds and ledger lines to examine.");
  cursor @3 :Text $Bv.optional $Bv.maxLength(2000) $Bv.doc("nextCursor from the previous page.");
}

struct BvBookCheck {
  summary @0 :DayEnd.Summary $Bv.doc("This page's share. The first page has the totals of the report.");
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
}
