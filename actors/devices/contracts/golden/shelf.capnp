# A shelf with a sensor: one series of a device, read as the number of units of a SKU.
@0xb4c42a77e521d16c;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::devices::shelf::wire");
$Bv.aggregate(name = "bv_shelf", domain = "devices");

struct Mapping {
  device @0 :Text $Bv.entityId $Bv.maxLength(100) $Bv.example("\"scale-1\"");
  series @1 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"weight\"");
  sku @2 :Text $Bv.entityId $Bv.example("\"MUG-1\"");
  unitWeight @3 :Float64 $Bv.doc("The value of one unit. 0 for a sensor that counts units.");
  tare @4 :Float64 $Bv.doc("The value of the empty shelf.");
  settleSeconds @5 :UInt32 = 2 $Bv.min(1) $Bv.max(3600) $Bv.doc("How long a new count must last before it adjusts the inventory.");
}

struct State $Bv.doc("The shelf's sensor and SKU.") $Bv.route(method = "GET", path = "/api/bv/shelves/{id}") $Bv.scope("inventory:read") {
  mapping @0 :Mapping;
  removed @1 :Bool $Bv.tombstone;
}

struct Remove {}

const shelfUnknown :Bv.Rejection = (code = "shelf_unknown", why = "There is no such shelf.");
const shelfInvalid :Bv.Rejection = (code = "shelf_invalid", why = "The unit weight is negative, or it or the tare is not finite.");
const deviceUnknown :Bv.Rejection = (code = "device_unknown", why = "No device is registered with this ID.");
const skuUnknown :Bv.Rejection = (code = "sku_unknown", why = "No inventory exists for this SKU.");
const tooManyShelves :Bv.Rejection = (code = "too_many_shelves", why = "A device or SKU has at most 32 shelves.");

struct Command {
  union {
    put @0 :Mapping $Bv.scope("inventory:write") $Bv.doc("Lets the sensor set the SKU's stock, from its next point on.")
        $Bv.rejects([.shelfInvalid, .deviceUnknown, .skuUnknown, .tooManyShelves]) $Bv.route(method = "PUT", path = "/api/bv/shelves/{id}");
    remove @1 :Remove $Bv.scope("inventory:write") $Bv.doc("Disconnects the sensor from the inventory.")
        $Bv.rejects([.shelfUnknown]) $Bv.route(method = "DELETE", path = "/api/bv/shelves/{id}");
  }
}

struct Mapped { mapping @0 :Mapping; previousDevice @1 :Text $Bv.doc("Empty for a new shelf."); }
struct Removed { previousDevice @0 :Text; }

struct Event {
  union {
    mapped @0 :Mapped;
    removed @1 :Removed;
  }
}
