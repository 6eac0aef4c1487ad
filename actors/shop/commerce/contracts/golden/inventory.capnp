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
  by @3 :Text $Bv.doc("Who made it; empty: a checkout.");
}

struct Successor {
  productId @0 :Text;
  quantity @1 :UInt32;
}

struct State $Bv.doc("The stock of one SKU as it stands.")
    $Bv.route(method = "GET", path = "/api/inventory/{id}") $Bv.scope("inventory:read") $Bv.method("QueryStock")
    $Bv.grants(role = "staff", scopes = ["inventory:read", "inventory:write", "inventory:reserve"]) {
  sku @0 :Text;
  productId @1 :Text $Bv.refers("product") $Bv.doc("The product that sells it; empty once that was taken out of the catalogue.");
  available @2 :Int64;
  reserved @3 :Int64;
  sold @4 :Int64;
  received @5 :Int64 $Bv.doc("Units ever received, less or more by adjustments.");
  low @6 :Bool $Bv.doc("At or below the reorder point.");
  reservations @7 :List(Reservation) $Bv.key("id") $Bv.internal
      $Bv.doc("Open ones, oldest first; so the first one expires first.");
  reorderPoint @8 :Int64 = 10 $Bv.internal $Bv.doc("At which the last alert was given.");
  formerUntil @9 :Int64 $Bv.instant $Bv.internal
      $Bv.doc("Reservations that expire by then hold units of the product that had the SKU before.");
  successor @10 :Successor $Bv.optional $Bv.internal $Bv.doc("The product that gets the SKU next.");
  ownedSince @11 :Int64 $Bv.instant $Bv.internal $Bv.doc("When this product got the SKU from another; absent if it is the first one.");
}

struct Initialise {
  productId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  quantity @1 :UInt32 $Bv.max(1000000);
}

struct Retire { productId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }

struct Receive {
  quantity @0 :UInt32 $Bv.min(1) $Bv.max(1000000) $Bv.example("50");
  reference @1 :Text $Bv.maxLength(200) $Bv.optional $Bv.doc("Delivery note, for people.");
}

struct Adjust {
  delta @0 :Int64 $Bv.min(-1000000) $Bv.max(1000000) $Bv.doc("Units to add, or to take away if negative.") $Bv.example("-2");
  reason @1 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"broken in transit\"");
}

struct Reserve {
  reservationId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.pattern("[A-Za-z0-9._:~-]+") $Bv.example("\"order-1\"");
  quantity @1 :UInt32 $Bv.min(1) $Bv.max(1000) $Bv.example("2");
  orderedAt @2 :Int64 $Bv.instant $Bv.doc("When the goods were ordered, if not now: they are those of the product that had the SKU then.");
}

struct Release { reservationId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.pattern("[A-Za-z0-9._:~-]+"); }
struct Commit { reservationId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.pattern("[A-Za-z0-9._:~-]+"); }

struct Restock {
  returnId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.doc("What the goods come back for: the order, the return.");
  quantity @1 :UInt32 $Bv.min(1) $Bv.max(1000);
  orderedAt @2 :Int64 $Bv.instant $Bv.doc("As above. Absent: under the product that has the SKU now.");
}

struct Expire {}

const skuTaken :Bv.Rejection = (code = "sku_taken", why = "Another product has this SKU.");
const stockAboveMaximum :Bv.Rejection = (code = "stock_above_maximum", why = "The stock would be more than can be counted.");
const skuUnknown :Bv.Rejection = (code = "sku_unknown", why = "No product has brought stock of this SKU.");
const stockBelowZero :Bv.Rejection = (code = "stock_below_zero", why = "Fewer units are available than would be taken.");
const skuRetired :Bv.Rejection = (code = "sku_retired", why = "The product is no longer sold.");
const outOfStock :Bv.Rejection = (code = "out_of_stock", why = "Fewer units are available.");
const reservationConflict :Bv.Rejection = (code = "reservation_conflict", why = "There is another reservation of this id.");
const tooManyReservations :Bv.Rejection = (code = "too_many_reservations", why = "The SKU has as many open reservations as it may.");
const forbidden :Bv.Rejection = (code = "forbidden", why = "Somebody else has made the reservation.");
const reservationExpired :Bv.Rejection = (code = "reservation_expired", why = "The reservation is not open any more, or never was.");
const moreThanSold :Bv.Rejection = (code = "more_than_sold", why = "More units would come back than were sold.");

struct Command {
  union {
    initialise @0 :Initialise $Bv.internal
        $Bv.doc("A product was created: puts its stock on the shelf. Without effect for the product that has it already. If another product has the SKU, it waits until that is removed.")
        $Bv.rejects([.skuTaken, .stockAboveMaximum]);
    receive @1 :Receive $Bv.scope("inventory:write")
        $Bv.doc("Goods came in.")
        $Bv.rejects([.skuUnknown, .stockAboveMaximum])
        $Bv.route(method = "POST", path = "/api/inventory/{id}/receipts");
    adjust @2 :Adjust $Bv.scope("inventory:write")
        $Bv.doc("Corrects the count of available units.")
        $Bv.rejects([.skuUnknown, .stockBelowZero, .stockAboveMaximum])
        $Bv.route(method = "POST", path = "/api/inventory/{id}/adjustments");
    reserve @3 :Reserve $Bv.scope("inventory:reserve") $Bv.method("ReserveStock")
        $Bv.doc("Holds units for some minutes, first come first served. The same reservation again is accepted without effect. A checkout that needs the id takes it.")
        $Bv.rejects([.skuUnknown, .skuRetired, .outOfStock, .reservationConflict, .tooManyReservations])
        $Bv.route(method = "POST", path = "/api/inventory/{id}/reservations", success = 201);
    release @4 :Release $Bv.scope("inventory:reserve") $Bv.sender(maker)
        $Bv.doc("Frees a reservation; accepted without effect if it is not open.")
        $Bv.rejects([.forbidden])
        $Bv.route(method = "DELETE", path = "/api/inventory/{id}/reservations/{reservationId}");
    commit @5 :Commit $Bv.internal
        $Bv.doc("The reserved units are sold.")
        $Bv.rejects([.skuUnknown, .reservationExpired]);
    restock @6 :Restock $Bv.internal
        $Bv.doc("Sold units come back to the shelf; those of a product that had the SKU before are written off. Told apart by command id alone.")
        $Bv.rejects([.skuUnknown, .moreThanSold, .stockAboveMaximum]);
    retire @7 :Retire $Bv.internal
        $Bv.doc("The product was removed: nothing more can be reserved (sku_retired) until another product takes the SKU. Without effect for any other product.");
    expire @8 :Expire $Bv.internal $Bv.timer $Bv.doc("Sent by the timer of the oldest reservation; without effect before its time.");
  }
}

struct Initialised { sku @0 :Text; productId @1 :Text; quantity @2 :UInt32; at @3 :Int64 $Bv.instant; }
struct Received { quantity @0 :UInt32; reference @1 :Text $Bv.optional; at @2 :Int64 $Bv.instant; }
struct Adjusted { delta @0 :Int64; reason @1 :Text; at @2 :Int64 $Bv.instant; }
struct Reserved { reservationId @0 :Text; quantity @1 :UInt32; expiresAt @2 :Int64 $Bv.instant; by @3 :Text $Bv.doc("Who made it; empty: a checkout."); }
struct Released { reservationId @0 :Text; quantity @1 :UInt32; at @2 :Int64 $Bv.instant; writtenOff @3 :Bool $Bv.doc("They were of a product that is gone, and are not sold any more."); }
struct Committed { reservationId @0 :Text; quantity @1 :UInt32; at @2 :Int64 $Bv.instant; }
struct ReservationExpired { reservationId @0 :Text; quantity @1 :UInt32; at @2 :Int64 $Bv.instant; writtenOff @3 :Bool $Bv.doc("As above."); }
struct Restocked { returnId @0 :Text; quantity @1 :UInt32; at @2 :Int64 $Bv.instant; writtenOff @3 :Bool $Bv.doc("As above."); }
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
    succeeding @10 :Succeeding $Bv.doc("A product waits for the one that has the SKU to be removed.");
  }
}
