# The stock of one SKU, which is its id. Every unit is available, reserved or sold:
#
#   received + adjusted = available + reserved + sold
#
#   receive, adjust        reserve                 commit
#   ──────────────▶ available ──────▶ reserved ──────────────▶ sold
#                       ▲  release/expire │                      │
#                       ├─────────────────┘               restock│
#                       └────────────────────────────────────────┘
#
# A reservation expires. A hold is a saga's reservation: it lasts until that saga commits or releases it.
#
# A SKU may pass from one product to another: the next one begins with its own units, and what was left of the one
# before is written off. It may ask for the SKU while the one before still has it; it gets it when that is removed.
@0xb1e7c0a1d5f05004;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::commerce::inventory::wire");
$Bv.aggregate(name = "inventory", domain = "ecommerce", snapshotEvery = 1000);

struct Reservation {
  id @0 :Text;
  quantity @1 :UInt32;
  expiresAt @2 :Int64 $Bv.instant;
  by @3 :Text $Bv.doc("The principal that made the reservation; empty for a checkout.");
}

struct HeldUnits {
  id @0 :Text;
  quantity @1 :UInt32;
  former @2 :Bool $Bv.doc("The units belong to the SKU's previous product.");
}

struct Successor {
  productId @0 :Text;
  quantity @1 :UInt32;
  untracked @2 :Bool;
}

struct ShelfCount {
  sensor @0 :Text $Bv.minLength(1) $Bv.maxLength(256);
  sequence @1 :UInt64 $Bv.doc("Grows with each count of the sensor.");
  units @2 :UInt32 $Bv.max(1000000);
  removed @3 :Bool $Bv.doc("The sensor no longer counts this SKU.");
}

struct ShelfClaim $Bv.doc("Sold units that an order has yet to ship.") {
  id @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.doc("The reservation that was committed.");
  quantity @1 :UInt32;
  shipped @2 :UInt32 $Bv.doc("The units that the order has shipped so far.");
}

struct State $Bv.doc("The current stock of one SKU.")
    $Bv.route(method = "GET", path = "/api/inventory/{id}") $Bv.scope("inventory:read") $Bv.method("QueryStock")
    $Bv.grants(role = "staff", scopes = ["inventory:read", "inventory:write", "inventory:reserve"]) {
  sku @0 :Text;
  productId @1 :Text $Bv.refers("product") $Bv.doc("The product with this SKU; empty after the product is removed.");
  available @2 :Int64;
  reserved @3 :Int64;
  sold @4 :Int64;
  received @5 :Int64 $Bv.doc("Total units received, including adjustments.");
  low @6 :Bool $Bv.doc("At or below the reorder point.");
  reservations @7 :List(Reservation) $Bv.key("id") $Bv.internal
      $Bv.doc("Open reservations, oldest (next to expire) first.");
  reorderPoint @8 :Int64 = 10 $Bv.internal $Bv.doc("The reorder point at the time of the last alert.");
  formerUntil @9 :Int64 $Bv.instant $Bv.internal
      $Bv.doc("Reservations that expire by this time belong to the SKU's previous product.");
  successor @10 :Successor $Bv.optional $Bv.internal $Bv.doc("The product that gets the SKU next.");
  ownedSince @11 :Int64 $Bv.instant $Bv.internal $Bv.doc("When this product took over the SKU; absent for the SKU's first product.");
  holds @12 :List(HeldUnits) $Bv.key("id") $Bv.internal $Bv.doc("Open reservations that do not expire.");
  untracked @13 :Bool $Bv.doc("The SKU never sells out: a reservation adds the units that are missing.");
  shelves @14 :List(ShelfCount) $Bv.key("sensor") $Bv.internal $Bv.doc("The last count of each shelf sensor.");
  unpicked @15 :Int64 $Bv.internal $Bv.doc("Sold units whose removal no count has shown yet.");
  sensed @16 :Bool $Bv.internal $Bv.doc("A shelf sensor has counted this SKU. From then on, each sale adds a claim.");
  claims @17 :List(ShelfClaim) $Bv.key("id") $Bv.internal;
  claimed @18 :Int64 $Bv.internal $Bv.doc("The sum of the claims.");
}

struct Initialise {
  productId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  quantity @1 :UInt32 $Bv.max(1000000);
  untracked @2 :Bool;
}

struct Retire { productId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }

struct Receive {
  quantity @0 :UInt32 $Bv.min(1) $Bv.max(1000000) $Bv.example("50");
  reference @1 :Text $Bv.maxLength(200) $Bv.optional $Bv.doc("Free-text reference, such as a delivery note.");
}

struct Adjust {
  delta @0 :Int64 $Bv.min(-1000000) $Bv.max(1000000) $Bv.doc("Units to add, or to take away if negative.") $Bv.example("-2");
  reason @1 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"broken in transit\"");
  tracking @2 :Text $Bv.optional $Bv.maxLength(9) $Bv.pattern("(un)?tracked") $Bv.example("\"tracked\"")
      $Bv.doc("Switches tracking on or off. An untracked SKU never sells out.");
}

struct SetAvailable {
  quantity @0 :UInt32 $Bv.max(1000000);
  reason @1 :Text $Bv.minLength(1) $Bv.maxLength(200);
}

struct Reserve {
  reservationId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.pattern("[A-Za-z0-9._:~-]+(!at=[A-Za-z0-9._:~-]+)*") $Bv.example("\"order-1\"");
  quantity @1 :UInt32 $Bv.min(1) $Bv.max(1000) $Bv.example("2");
  orderedAt @2 :Int64 $Bv.instant $Bv.doc("When the goods were ordered; defaults to now. Selects the product that had the SKU at that time.");
}

struct Hold {
  reservationId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.pattern("[A-Za-z0-9._:~-]+(!at=[A-Za-z0-9._:~-]+)*");
  quantity @1 :UInt32 $Bv.min(1) $Bv.max(1000);
  orderedAt @2 :Int64 $Bv.instant $Bv.doc("As for reserve.");
}

struct Release { reservationId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.pattern("[A-Za-z0-9._:~-]+(!at=[A-Za-z0-9._:~-]+)*"); }
struct Commit { reservationId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.pattern("[A-Za-z0-9._:~-]+(!at=[A-Za-z0-9._:~-]+)*"); }

struct Restock {
  returnId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.doc("The order or return that the goods come from.");
  quantity @1 :UInt32 $Bv.min(1) $Bv.max(1000);
  orderedAt @2 :Int64 $Bv.instant $Bv.doc("When the goods were ordered. If absent, they belong to the SKU's current product.");
}

struct Expire {}

const skuTaken :Bv.Rejection = (code = "sku_taken", why = "Another product has this SKU.");
const stockAboveMaximum :Bv.Rejection = (code = "stock_above_maximum", why = "The stock would exceed the maximum count.");
const skuUnknown :Bv.Rejection = (code = "sku_unknown", why = "No inventory exists for this SKU.");
const stockBelowZero :Bv.Rejection = (code = "stock_below_zero", why = "The available stock would become negative.");
const skuRetired :Bv.Rejection = (code = "sku_retired", why = "The product is no longer sold.");
const outOfStock :Bv.Rejection = (code = "out_of_stock", why = "Not enough units are available.");
const reservationConflict :Bv.Rejection = (code = "reservation_conflict", why = "Another reservation already has this ID.");
const tooManyReservations :Bv.Rejection = (code = "too_many_reservations", why = "The SKU has the maximum number of open reservations.");
const forbidden :Bv.Rejection = (code = "forbidden", why = "The reservation belongs to another user.");
const reservationExpired :Bv.Rejection = (code = "reservation_expired", why = "The reservation is no longer open or does not exist.");
const moreThanSold :Bv.Rejection = (code = "more_than_sold", why = "More units would be restocked than were sold.");

struct Command {
  union {
    initialise @0 :Initialise $Bv.internal
        $Bv.doc("Sets the initial stock of a new product. No effect if the product already has the SKU. If another product has the SKU, takes effect when that product is removed.")
        $Bv.rejects([.skuTaken, .stockAboveMaximum]);
    receive @1 :Receive $Bv.scope("inventory:write")
        $Bv.doc("Adds received goods to the stock.")
        $Bv.rejects([.skuUnknown, .stockAboveMaximum])
        $Bv.route(method = "POST", path = "/api/inventory/{id}/receipts");
    adjust @2 :Adjust $Bv.scope("inventory:write")
        $Bv.doc("Corrects the count of available units.")
        $Bv.rejects([.skuUnknown, .stockBelowZero, .stockAboveMaximum])
        $Bv.route(method = "POST", path = "/api/inventory/{id}/adjustments");
    reserve @3 :Reserve $Bv.scope("inventory:reserve") $Bv.method("ReserveStock")
        $Bv.doc("Reserves units for a limited time, first come first served. Idempotent. A checkout that needs the same reservation ID takes it over.")
        $Bv.rejects([.skuUnknown, .skuRetired, .outOfStock, .reservationConflict, .tooManyReservations])
        $Bv.route(method = "POST", path = "/api/inventory/{id}/reservations", success = 201);
    release @4 :Release $Bv.scope("inventory:reserve") $Bv.sender(maker)
        $Bv.doc("Releases a reservation. No effect if it is not open.")
        $Bv.rejects([.forbidden])
        $Bv.route(method = "DELETE", path = "/api/inventory/{id}/reservations/{reservationId}");
    commit @5 :Commit $Bv.internal
        $Bv.doc("Marks the reserved units as sold.")
        $Bv.rejects([.skuUnknown, .reservationExpired]);
    restock @6 :Restock $Bv.internal
        $Bv.doc("Returns sold units to stock. Units of the SKU's previous product are written off. Deduplicated only by command ID.")
        $Bv.rejects([.skuUnknown, .moreThanSold, .stockAboveMaximum]);
    retire @7 :Retire $Bv.internal
        $Bv.doc("Retires the SKU of a removed product. Reservations are rejected (sku_retired) until another product takes the SKU. No effect for any other product.");
    expire @8 :Expire $Bv.internal $Bv.timer $Bv.doc("Sent by the timer of the oldest reservation; no effect before it is due.");
    hold @9 :Hold $Bv.internal
        $Bv.doc("Reserves units for a saga until it commits or releases them. Idempotent.")
        $Bv.rejects([.skuUnknown, .skuRetired, .outOfStock, .reservationConflict, .tooManyReservations]);
    count @10 :ShelfCount $Bv.internal
        $Bv.doc("Sets the available units from a shelf sensor's count. No effect unless the sequence number is new.")
        $Bv.rejects([.skuUnknown]);
    reduceClaim @11 :ShelfClaim $Bv.internal
        $Bv.doc("Lowers an order's claim on the shelves to this quantity. No effect unless the claim is larger.")
        $Bv.rejects([.reservationConflict]);
    setAvailable @12 :SetAvailable $Bv.internal
        $Bv.doc("Sets the available units from a stock import. Reservations stay as they are.")
        $Bv.rejects([.skuUnknown, .stockAboveMaximum]);
  }
}

struct Initialised { sku @0 :Text; productId @1 :Text; quantity @2 :UInt32; at @3 :Int64 $Bv.instant; untracked @4 :Bool; }
struct Received { quantity @0 :UInt32; reference @1 :Text $Bv.optional; at @2 :Int64 $Bv.instant; }
struct Adjusted { delta @0 :Int64; reason @1 :Text; at @2 :Int64 $Bv.instant; tracking @3 :Text $Bv.optional $Bv.doc("tracked or untracked, if it changed."); shelf @4 :ShelfCount $Bv.optional $Bv.doc("The count, if a shelf sensor caused the adjustment."); claim @5 :ShelfClaim $Bv.optional $Bv.doc("What remains of an order's claim, if its reduction caused the adjustment."); }
struct Reserved { reservationId @0 :Text; quantity @1 :UInt32; expiresAt @2 :Int64 $Bv.instant $Bv.doc("Absent for a hold, which does not expire."); by @3 :Text $Bv.doc("The principal that made the reservation; empty for a checkout."); }
struct Released { reservationId @0 :Text; quantity @1 :UInt32; at @2 :Int64 $Bv.instant; writtenOff @3 :Bool $Bv.doc("The units belonged to a removed product and are no longer for sale."); }
struct Committed { reservationId @0 :Text; quantity @1 :UInt32; at @2 :Int64 $Bv.instant; }
struct ReservationExpired { reservationId @0 :Text; quantity @1 :UInt32; at @2 :Int64 $Bv.instant; writtenOff @3 :Bool $Bv.doc("The units belonged to a removed product and are no longer for sale."); }
struct Restocked { returnId @0 :Text; quantity @1 :UInt32; at @2 :Int64 $Bv.instant; writtenOff @3 :Bool $Bv.doc("The units belonged to a removed product and are no longer for sale."); }
struct Retired { productId @0 :Text; at @1 :Int64 $Bv.instant; }
struct ReorderNeeded { sku @0 :Text; available @1 :Int64; at @2 :Int64 $Bv.instant; reorderPoint @3 :Int64 = 10; }
struct Succeeding { successor @0 :Successor; at @1 :Int64 $Bv.instant; }

struct Event {
  union {
    initialised @0 :Initialised;
    received @1 :Received;
    adjusted @2 :Adjusted;
    reserved @3 :Reserved;
    released @4 :Released;
    committed @5 :Committed;
    reservationExpired @6 :ReservationExpired;
    restocked @7 :Restocked;
    retired @8 :Retired;
    reorderNeeded @9 :ReorderNeeded $Bv.doc("Available units fell to the reorder point; once for each crossing.");
    succeeding @10 :Succeeding $Bv.doc("A product is waiting for the SKU's current product to be removed.");
  }
}
