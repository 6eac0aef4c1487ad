# What the merchant works with: a list to pick by, invoices, and numbers.
@0xb1e7c0a1d5f05206;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Address = import "/actors/shop/commerce/contracts/address.capnp".Address;
using Units = import "/actors/shop/commerce/contracts/order.capnp".Units;
using Order = import "/actors/shop/commerce/contracts/order.capnp".State;
using Document = import "/actors/shop/commerce/contracts/invoice_book.capnp".Document;

$Cxx.namespace("bv::commerce::desk::wire");

struct Pick { sku @0 :Text $Bv.refers("inventory"); name @1 :Text; quantity @2 :UInt32; }

struct Packet {
  orderId @0 :Text $Bv.refers("order");
  number @1 :Text;
  returnId @2 :Text $Bv.doc("The exchange that it is for; empty: none.");
  method @3 :Text;
  to @4 :Address $Bv.optional;
  lines @5 :List(Units);
}

struct PickingList $Bv.doc("What is to be sent, oldest first: exchanges, and orders that are paid and that nothing holds back.")
    $Bv.route(method = "GET", path = "/api/picking-list") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("Picking") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(500) $Bv.doc("Packets.");
}

struct Picking {
  picks @0 :List(Pick) $Bv.doc("To fetch from the shelves, by SKU.");
  packets @1 :List(Packet);
  lag @2 :UInt64 $Bv.doc("Events that the view is behind.");
}

struct KeptOrder { order @0 :Order; counted @1 :Bool $Bv.doc("Its sale is in the figures."); }
struct Documents { all @0 :List(Document); }

struct ListInvoices $Bv.doc("Invoices and credit notes, newest first.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/invoices") $Bv.scope("invoice:read") $Bv.everybodys $Bv.answers("InvoicePage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
}

struct InvoicePage {
  items @0 :List(Document);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Events that the view is behind.");
}

struct PrintInvoice $Bv.doc("An invoice or a credit note, as a page to print.") $Bv.rejects([.invoiceUnknown])
    $Bv.route(method = "GET", path = "/api/invoices/{number}") $Bv.scope("invoice:read") $Bv.everybodys $Bv.answers("Sheet") {
  number @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"I-000001\"");
}

struct MyInvoice $Bv.doc("The invoice of one of the caller's orders, as a page to print.") $Bv.rejects([.invoiceUnknown])
    $Bv.route(method = "GET", path = "/api/orders/{orderId}/invoice") $Bv.scope("order:read") $Bv.answers("Sheet") {
  orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"web-1042\"");
  refundId @1 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("The credit note of this refund instead.");
}

struct Sheet $Bv.file $Bv.mediaTypes(["text/html"]) {
  mediaType @0 :Text;
  content @1 :Data;
}

# net = gross − discounts + shipping + tax − refunds. The first three are without tax.
struct Figures {
  key @0 :Text $Bv.doc("The day, SKU, category or channel. Shipping has no SKU and no category: there it is `(shipping)`.");
  currency @1 :Text;
  orders @2 :Int64 $Bv.doc("By day and by channel.");
  units @3 :Int64;
  grossMinor @4 :Int64;
  discountsMinor @5 :Int64;
  shippingMinor @6 :Int64;
  taxMinor @7 :Int64;
  refundsMinor @8 :Int64 $Bv.doc("With their tax, on the day on which they were made.");
  refundedTaxMinor @9 :Int64 $Bv.doc("The tax in the refunds.");
  netMinor @10 :Int64 $Bv.doc("The money that stays.");
  provisional @11 :Bool $Bv.doc("A day that it counts is not closed.");
}

enum Grouping {
  day @0;
  product @1;
  category @2;
  channel @3;
}

struct SalesReport $Bv.doc("Sales of some days, in the shop's time zone.") $Bv.rejects([.daysInvalid])
    $Bv.route(method = "GET", path = "/api/reports/sales") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("Report") {
  by @0 :Grouping;
  from @1 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The first day; absent: six days before the last.") $Bv.example("\"2026-11-01\"");
  until @2 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The last day; absent: today.") $Bv.example("\"2026-11-30\"");
}

struct Report {
  timeZone @0 :Text;
  from @1 :Text;
  until @2 :Text;
  rows @3 :List(Figures);
  totals @4 :List(Figures) $Bv.doc("One for each currency.");
  lag @5 :UInt64 $Bv.doc("Events that the view is behind.");
}

struct Shortage {
  sku @0 :Text $Bv.refers("inventory");
  name @1 :Text;
  available @2 :Int64;
  sold @3 :Int64 $Bv.doc("In the days that were looked at.");
  hoursLeft @4 :Int64;
}

struct RunningOut $Bv.doc("What will be sold out soon if it goes on as it has, the soonest first.")
    $Bv.route(method = "GET", path = "/api/reports/running-out") $Bv.scope("inventory:read") $Bv.answers("Shortages") {
  pastDays @0 :UInt32 = 14 $Bv.min(1) $Bv.max(90);
  withinDays @1 :UInt32 = 14 $Bv.min(1) $Bv.max(365);
  limit @2 :UInt32 = 50 $Bv.min(1) $Bv.max(1000);
}

struct Shortages {
  items @0 :List(Shortage);
  lag @1 :UInt64 $Bv.doc("Events that the view is behind.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor is not one that this list has given.");
const invoiceUnknown :Bv.Rejection = (code = "invoice_unknown", why = "There is no such invoice, or not yet.");
const daysInvalid :Bv.Rejection = (code = "days_invalid", why = "They are no dates, in the wrong order, or too many.");
