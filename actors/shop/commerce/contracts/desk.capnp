# What the merchant works with: a list to pick by, invoices, and numbers.
@0xb1e7c0a1d5f05206;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Address = import "/actors/shop/commerce/contracts/address.capnp".Address;
using Units = import "/actors/shop/commerce/contracts/order.capnp".Units;
using Order = import "/actors/shop/commerce/contracts/order.capnp".State;
using Document = import "/actors/shop/commerce/contracts/invoice_book.capnp".Document;

$Cxx.namespace("bv::commerce::desk::wire");

struct Pick { sku @0 :Text $Bv.refers("inventory"); name @1 :Text; quantity @2 :UInt32; }

struct Packet {
  orderId @0 :Text $Bv.refers("order");
  number @1 :Text;
  returnId @2 :Text $Bv.doc("The exchange that this shipment is for, if any.");
  method @3 :Text;
  to @4 :Address $Bv.optional;
  lines @5 :List(Units);
}

struct PickingList $Bv.doc("Pending shipments, oldest first: exchanges, and paid orders that are not blocked.")
    $Bv.route(method = "GET", path = "/api/picking-list") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("Picking") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(500) $Bv.doc("Maximum number of shipments.");
}

struct Picking {
  picks @0 :List(Pick) $Bv.doc("Units to pick, by SKU.");
  packets @1 :List(Packet);
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct KeptOrder {
  order @0 :Order;
  counted @1 :Bool $Bv.doc("The order is included in the sales figures.");
  countedAt @2 :Int64 $Bv.instant $Bv.doc("The time at which they count it.");
}
struct Documents { all @0 :List(Document); }

struct ListInvoices $Bv.doc("Invoices and credit notes, newest first.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/invoices") $Bv.scope("invoice:read") $Bv.everybodys $Bv.answers("InvoicePage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct InvoiceSummary {
  number @0 :Text;
  total @1 :Money $Bv.doc("Including tax. Negative for a credit note.");
  customer @2 :Text;
  customerName @3 :Text $Bv.personal $Bv.doc("The name in the billing address, or the e-mail address.");
}

struct InvoicePage {
  items @0 :List(Document);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
  summaries @3 :List(InvoiceSummary) $Bv.doc("The amounts and customers of the items.");
}

struct PrintInvoice $Bv.doc("An invoice or a credit note, as a page to print.") $Bv.rejects([.invoiceUnknown])
    $Bv.route(method = "GET", path = "/api/invoices/{number}") $Bv.scope("invoice:read") $Bv.everybodys $Bv.answers("Sheet") {
  number @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"I-000001\"");
}

struct MyInvoice $Bv.doc("The invoice of an order, as a page to print.") $Bv.rejects([.invoiceUnknown])
    $Bv.route(method = "GET", path = "/api/orders/{orderId}/invoice") $Bv.scope("order:read") $Bv.answers("Sheet") {
  orderId @0 :Text $Bv.refers("order") $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"web-1042\"");
  refundId @1 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("Returns the credit note for this refund instead.");
}

struct Sheet $Bv.file $Bv.mediaTypes(["text/html"]) {
  mediaType @0 :Text;
  content @1 :Data;
}

# net = gross − discounts + shipping + tax − refunds. The first three are without tax.
struct Figures {
  key @0 :Text $Bv.doc("The day, SKU, category or channel. When grouped by SKU or category, shipping has the key `(shipping)`.");
  currency @1 :Text;
  orders @2 :Int64 $Bv.doc("Number of orders, when grouped by day or channel.");
  units @3 :Int64 $Bv.doc("Units sold, and replacements shipped.");
  grossMinor @4 :Int64;
  discountsMinor @5 :Int64;
  shippingMinor @6 :Int64;
  taxMinor @7 :Int64;
  refundsMinor @8 :Int64 $Bv.doc("Refunds including tax, counted on the day of the refund.");
  refundedTaxMinor @9 :Int64 $Bv.doc("The tax in the refunds.");
  netMinor @10 :Int64 $Bv.doc("The amount after refunds, including tax.");
  provisional @11 :Bool $Bv.doc("The figures include a day that is not yet closed.");
  netOfTaxMinor @12 :Int64 $Bv.doc("The amount after refunds, without tax.");
  returnedUnits @13 :Int64 $Bv.doc("Units cancelled, returned or exchanged, counted on that day.");
  netUnits @14 :Int64 $Bv.doc("Units minus returned units.");
}

enum Grouping {
  day @0;
  product @1;
  category @2;
  channel @3;
}

struct SalesReport $Bv.doc("Sales for a range of days, in the shop's time zone.") $Bv.rejects([.daysInvalid])
    $Bv.route(method = "GET", path = "/api/reports/sales") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("Report") {
  by @0 :Grouping;
  from @1 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The first day; defaults to six days before the last.") $Bv.example("\"2026-11-01\"");
  until @2 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The last day; defaults to today.") $Bv.example("\"2026-11-30\"");
}

struct Report {
  timeZone @0 :Text;
  from @1 :Text;
  until @2 :Text;
  rows @3 :List(Figures);
  totals @4 :List(Figures) $Bv.doc("One for each currency.");
  lag @5 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct TaxByRate $Bv.doc("Sales, refunds and tax by country, region and rate for a range of days. An order keeps the time zone of its invoice.") $Bv.rejects([.daysInvalid])
    $Bv.route(method = "GET", path = "/api/reports/tax") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("TaxReport") {
  from @0 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The first day; defaults to six days before the last.") $Bv.example("\"2026-11-01\"");
  until @1 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The last day; defaults to today.") $Bv.example("\"2026-11-30\"");
}

struct TaxFigures {
  currency @0 :Text;
  country @1 :Text $Bv.doc("The destination, or the seller's country for orders without an address. Empty if there was neither.");
  region @2 :Text $Bv.doc("Set if the country had tax rates by region.");
  percent @3 :Text $Bv.doc("Empty if no rate applied.");
  salesMinor @4 :Int64 $Bv.doc("Goods and shipping after discounts, without tax.");
  salesTaxMinor @5 :Int64;
  refundsMinor @6 :Int64 $Bv.doc("Without tax.");
  refundsTaxMinor @7 :Int64;
  netMinor @8 :Int64 $Bv.doc("Sales minus refunds, without tax.");
  taxMinor @9 :Int64 $Bv.doc("The tax on sales minus the tax on refunds.");
}

struct TaxReport {
  timeZone @0 :Text;
  from @1 :Text;
  until @2 :Text;
  rows @3 :List(TaxFigures);
  totals @4 :List(TaxFigures) $Bv.doc("One for each currency.");
  provisional @5 :Bool $Bv.doc("The report includes a day that is not yet closed.");
  lag @6 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct OrdersAsCsv $Bv.doc("The orders placed in a range of days, one per row, oldest first.") $Bv.rejects([.daysInvalid, .tooManyOrders])
    $Bv.route(method = "GET", path = "/api/reports/orders.csv") $Bv.scope("order:fulfil") $Bv.everybodys $Bv.answers("CsvFile") {
  from @0 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The first day; defaults to six days before the last.") $Bv.example("\"2026-11-01\"");
  until @1 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The last day; defaults to today.") $Bv.example("\"2026-11-30\"");
}

struct InvoicesAsCsv $Bv.doc("The invoices and credit notes issued in a range of days, one row per document and tax rate, oldest first.") $Bv.rejects([.daysInvalid, .tooManyOrders])
    $Bv.route(method = "GET", path = "/api/reports/invoices.csv") $Bv.scope("invoice:read") $Bv.everybodys $Bv.answers("CsvFile") {
  from @0 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The first day; defaults to six days before the last.") $Bv.example("\"2026-11-01\"");
  until @1 :Text $Bv.optional $Bv.maxLength(10) $Bv.doc("The last day; defaults to today.") $Bv.example("\"2026-11-30\"");
}

struct CsvFile $Bv.file $Bv.mediaTypes(["text/csv"]) {
  mediaType @0 :Text;
  content @1 :Data;
}

struct CheckTaxSettings $Bv.doc("Finds tax classes that are taxed at the standard rate somewhere, and rates with an unknown region.")
    $Bv.route(method = "GET", path = "/api/reports/tax-warnings") $Bv.scope("shop:write") $Bv.answers("TaxWarnings") {}

struct TaxWarnings {
  warnings @0 :List(Text);
  lag @1 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct CountryRegions $Bv.doc("The states, provinces or other regions of a country, from ISO 3166-2.")
    $Bv.route(method = "GET", path = "/api/catalog/regions") $Bv.scope("product:read") $Bv.answers("RegionList") {
  country @0 :Text $Bv.optional $Bv.maxLength(2) $Bv.doc("ISO 3166 code; defaults to the seller's country.") $Bv.example("\"US\"");
}

struct CountryRegion {
  code @0 :Text $Bv.doc("Without the country's prefix.");
  name @1 :Text;
  parent @2 :Text $Bv.doc("The code of the region that contains this one, if any.");
}

struct RegionList { items @0 :List(CountryRegion); }

struct Shortage {
  sku @0 :Text $Bv.refers("inventory");
  name @1 :Text;
  available @2 :Int64;
  sold @3 :Int64 $Bv.doc("Units sold in the period examined, minus returned ones.");
  hoursLeft @4 :Int64;
}

struct RunningOut $Bv.doc("Products that will sell out soon at the current sales rate, soonest first.")
    $Bv.route(method = "GET", path = "/api/reports/running-out") $Bv.scope("inventory:read") $Bv.answers("Shortages") {
  pastDays @0 :UInt32 = 14 $Bv.min(1) $Bv.max(90);
  withinDays @1 :UInt32 = 14 $Bv.min(1) $Bv.max(365);
  limit @2 :UInt32 = 50 $Bv.min(1) $Bv.max(1000);
}

struct Shortages {
  items @0 :List(Shortage);
  lag @1 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
const invoiceUnknown :Bv.Rejection = (code = "invoice_unknown", why = "The invoice does not exist or has not been issued yet.");
const tooManyOrders :Bv.Rejection = (code = "too_many_orders", why = "The range of days contains too many orders or invoices.");
const daysInvalid :Bv.Rejection = (code = "days_invalid", why = "The dates are invalid, in the wrong order, or too far apart.");
