# The catalogue to browse: filtered by category, price and words, sorted by name, price or age.
@0xb1e7c0a1d5f05202;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Details = import "/actors/shop/commerce/contracts/product.capnp".Details;

$Cxx.namespace("bv::commerce::product_search::wire");

struct ProductRow {
  id @0 :Text;
  sku @1 :Text $Bv.refers("inventory");
  name @2 :Text;
  description @3 :Text;
  category @4 :Text;
  price @5 :Money $Bv.doc("The current price; during a sale, the sale price.");
  createdAt @6 :Int64 $Bv.instant;
  updatedAt @7 :Int64 $Bv.instant;
  details @8 :Details $Bv.optional;
  regularPrice @9 :Money $Bv.optional $Bv.doc("The regular price during a sale; otherwise the compare-at price, if it is higher.");
  until @10 :Int64 $Bv.instant $Bv.doc("When that sale ends.");
}

enum Sort {
  name @0;
  price @1;
  createdAt @2;
}

enum Order {
  asc @0;
  desc @1;
}

struct SearchProducts $Bv.doc("Published products of the catalogue, page by page.")
    $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/catalog/products") $Bv.scope("product:read") $Bv.answers("ProductPage") {
  text @0 :Text $Bv.optional $Bv.maxLength(200)
      $Bv.doc("Words or word prefixes to match in the name, description or SKU. Ignores case, accents, apostrophes and plurals.");
  category @1 :Text $Bv.optional $Bv.maxLength(200) $Bv.doc("Only this category, without subcategories. Ignores case and accents.");
  minPrice @2 :Int64 $Bv.min(0) $Bv.doc("Minimum current price, in minor units, inclusive.");
  maxPrice @3 :Int64 $Bv.min(0) $Bv.doc("Maximum current price, in minor units, inclusive; 0 for no limit.");
  sort @4 :Sort = name;
  order @5 :Order = asc;
  limit @6 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @7 :Text $Bv.optional $Bv.maxLength(1000)
      $Bv.doc("nextCursor from the previous page, with the same sort and order.");
}

struct ProductPage {
  items @0 :List(ProductRow);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page. A short page is not necessarily the last.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
