# Promotions and sales, as carts look them up and as staff list them.
@0xb1e7c0a1d5f05205;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Offer = import "/actors/shop/commerce/contracts/promotion.capnp".Offer;
using Plan = import "/actors/shop/commerce/contracts/sale.capnp".Plan;

$Cxx.namespace("bv::commerce::offers::wire");

struct PromotionRow {
  id @0 :Text $Bv.refers("promotion");
  offer @1 :Offer;
  used @2 :UInt32;
}

struct SaleRow {
  id @0 :Text $Bv.refers("sale");
  plan @1 :Plan;
  sold @2 :UInt32;
}

struct Codes { codes @0 :List(Text); }
struct Uses { count @0 :UInt32; }
struct Sales { sales @0 :List(SaleRow) $Bv.key("id"); }

struct ListPromotions $Bv.doc("All promotions, by code.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/promotions") $Bv.scope("promotion:read") $Bv.answers("PromotionPage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct PromotionPage {
  items @0 :List(PromotionRow);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct ListSales $Bv.doc("Active and scheduled sales, by SKU. The page size counts products, not sales.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/sales") $Bv.scope("product:read") $Bv.answers("SalePage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct SalePage {
  items @0 :List(SaleRow);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
