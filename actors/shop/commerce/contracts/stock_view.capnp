# The stock view: for each SKU what it is, what it costs and how much of it there is. A cart asks it whether a
# product exists; people list it.
@0xb1e7c0a1d5f05201;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::commerce::stock_view::wire");

struct TranslatedName {
  language @0 :Text;
  name @1 :Text;
}

struct StockRow {
  sku @0 :Text;
  productId @1 :Text $Bv.refers("product") $Bv.doc("Empty if the stock was recorded before the product.");
  name @2 :Text;
  price @3 :Money;
  available @4 :Int64;
  reserved @5 :Int64;
  sold @6 :Int64;
  low @7 :Bool $Bv.doc("At or below the reorder point.");
  onSale @8 :Bool $Bv.doc("The catalogue has a product with this SKU.");
  reorderPoint @9 :Int64 = 10 $Bv.doc("The reorder point at the time of the last alert.");
  category @10 :Text;
  taxClass @11 :Text $Bv.doc("Empty for the standard tax class.");
  weightGrams @12 :UInt32;
  draft @13 :Bool;
  publishedFrom @14 :Int64 $Bv.instant;
  variant @15 :Text $Bv.doc("The product's option values, such as M, blue.");
  prices @16 :List(Money) $Bv.doc("Prices in additional currencies.");
  names @17 :List(TranslatedName);
  untracked @18 :Bool $Bv.doc("The SKU never sells out.");
  withoutShipping @19 :Bool $Bv.doc("The product needs no shipping.");
}

struct ListStock $Bv.doc("Stock of all SKUs, sorted by SKU.")
    $Bv.route(method = "GET", path = "/api/inventory") $Bv.scope("inventory:read") $Bv.answers("StockPage") {
  lowOnly @0 :Bool $Bv.doc("Only SKUs that need reordering.");
  limit @1 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct StockPage {
  items @0 :List(StockRow);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page. A short page is not necessarily the last.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}
