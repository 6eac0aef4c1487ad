# The settings of the end-of-day job, and the days that it has closed. A tenant has one, with the ID `main`.
@0xa31b977129beffda;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Figures = import "/actors/shop/commerce/contracts/desk.capnp".Figures;

$Cxx.namespace("bv::closing::bv_day_end::wire");
$Bv.aggregate(name = "bv_day_end", domain = "ecommerce");

struct Period {
  day @0 :Text $Bv.doc("The local date, such as 2026-11-30.");
  timeZone @1 :Text;
  begins @2 :Int64 $Bv.instant $Bv.doc("Midnight, or the end of the previous day if the time zone has changed.");
  ends @3 :Int64 $Bv.instant $Bv.doc("Exclusive.");
}

enum Book {
  payments @0;  # captures and refunds, by card, wallet and bank transfer
  invoices @1;  # and credit notes
  ledger @2;    # the shop's accounts, for orders that are paid by wallet
}

enum Flow {
  sales @0;
  refunds @1;
}

struct Comparison $Bv.doc("One total of a book, including tax.") {
  book @0 :Book;
  flow @1 :Flow;
  currency @2 :Text;
  expectedMinor @3 :Int64 $Bv.doc("The part of the sales report that belongs in this book. For the ledger, the wallet payments.");
  foundMinor @4 :Int64 $Bv.doc("What the book has.");
}

struct Summary {
  sales @0 :List(Figures) $Bv.doc("The totals of the sales report, one for each currency.");
  comparisons @1 :List(Comparison) $Bv.doc("Those in which both amounts are 0 are omitted.");
  unmatchedOrders @2 :List(Text) $Bv.doc("Up to 20 orders whose payment or refund differs from the report, or lacks its document.");
}

struct ClosedDay {
  period @0 :Period;
  summary @1 :Summary;
  agrees @2 :Bool $Bv.doc("No comparison differs, and no order is unmatched.");
  closedAt @3 :Int64 $Bv.instant;
}

struct State $Bv.doc("The settings and the progress of the end-of-day job.")
    $Bv.route(method = "GET", path = "/api/bv/day-end/settings/{id}") $Bv.scope("shop:write") {
  enabled @0 :Bool;
  email @1 :Text $Bv.personal $Bv.doc("Empty if summaries are not mailed.");
  lastClosed @2 :Period $Bv.optional;
  closedDays @3 :UInt32;
  daysWithDifferences @4 :UInt32;
  enabledAt @5 :Int64 $Bv.instant $Bv.internal $Bv.doc("With pastDays, it selects the first day. Both are 0 once that is closed.");
  pastDays @6 :UInt32 $Bv.internal;
  scheduleZone @7 :Text $Bv.internal $Bv.doc("Empty until a run has set the schedule.");
}

struct Enable {
  email @0 :Text $Bv.optional $Bv.personal $Bv.maxLength(254) $Bv.pattern("[A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]+@[A-Za-z0-9-]+(\\.[A-Za-z0-9-]+)*")
      $Bv.example("\"books@shop.example\"") $Bv.doc("Receives the summary of each day.");
  pastDays @1 :UInt32 $Bv.max(31) $Bv.example("0") $Bv.doc("Starts this many days before today. Ignored if the job is enabled.");
}
struct Disable {}
struct FollowZone { timeZone @0 :Text; }
struct CloseDay {
  previousDay @0 :Text $Bv.doc("The last closed day that the run saw; empty if there was none.");
  period @1 :Period;
  summary @2 :Summary;
  shopName @3 :Text;
}

const shopUnknown :Bv.Rejection = (code = "shop_unknown", why = "The shop's ID must be `main`.");

struct Command {
  union {
    enable @0 :Enable $Bv.scope("shop:write") $Bv.rejects([.shopUnknown])
        $Bv.doc("Enables the end-of-day job, or replaces its e-mail address.")
        $Bv.route(method = "PUT", path = "/api/bv/day-end/settings/{id}");
    disable @1 :Disable $Bv.scope("shop:write") $Bv.rejects([.shopUnknown])
        $Bv.doc("Disables the job. The closed days are kept.")
        $Bv.route(method = "DELETE", path = "/api/bv/day-end/settings/{id}");
    followZone @2 :FollowZone $Bv.internal $Bv.rejects([.shopUnknown])
        $Bv.doc("Moves the schedule to midnight in this zone. No effect if the job is disabled.");
    closeDay @3 :CloseDay $Bv.internal $Bv.rejects([.shopUnknown])
        $Bv.doc("Records a day. No effect if another run was first, or if the job is disabled.");
  }
}

struct Enabled { email @0 :Text $Bv.personal; pastDays @1 :UInt32; at @2 :Int64 $Bv.instant; }
struct Disabled { at @0 :Int64 $Bv.instant; }
struct ZoneFollowed { timeZone @0 :Text; }
struct DayClosed { closed @0 :ClosedDay; email @1 :Text $Bv.personal; shopName @2 :Text; }

struct Event {
  union {
    enabled @0 :Enabled $Bv.doc("Starts a run.");
    disabled @1 :Disabled $Bv.doc("Removes the schedule.");
    zoneFollowed @2 :ZoneFollowed $Bv.doc("Sets the schedule.");
    dayClosed @3 :DayClosed $Bv.doc("Mails the summary, if there is an address.");
  }
}
