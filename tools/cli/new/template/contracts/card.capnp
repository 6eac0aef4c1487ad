# A loyalty card earns points and can give them to another card. The entity ID is the card number.
@0xe7a1c0de00000001;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("my_project::card::wire");
$Bv.aggregate(name = "card", domain = "my_project");

# --- State ---

struct Hold { giftId @0 :Text; points @1 :Int64; }

struct State $Bv.route(method = "GET", path = "/api/cards/{id}") {
  points @0 :Int64 $Bv.doc("Available points.");
  holds @1 :List(Hold) $Bv.key("giftId") $Bv.doc("Points reserved for gifts in progress.");
}

# --- Commands ---

struct Earn {
  points @0 :Int64 $Bv.min(1) $Bv.max(1000) $Bv.example("50");
}
struct Give {
  giftId @0 :Text $Bv.generated $Bv.minLength(1) $Bv.maxLength(100);
  to @1 :Text $Bv.entityId $Bv.example("\"bob\"");
  points @2 :Int64 $Bv.min(1) $Bv.max(1000) $Bv.example("20");
}
struct Release { giftId @0 :Text; }
struct Settle { giftId @0 :Text; }

const tooFewPoints :Bv.Rejection = (code = "too_few_points", why = "The card does not have enough points.");

struct Command {
  union {
    earn @0 :Earn $Bv.doc("Adds points.") $Bv.route(method = "POST", path = "/api/cards/{id}/points");
    give @1 :Give $Bv.doc("Starts a gift to another card.")
        $Bv.route(method = "POST", path = "/api/cards/{id}/gifts", success = 202);
    hold @2 :Hold $Bv.internal $Bv.rejects([.tooFewPoints]);
    release @3 :Release $Bv.internal;
    settle @4 :Settle $Bv.internal;
  }
}

# --- Events. They are stored permanently: append new ones, and never remove or renumber any ---

struct Earned { points @0 :Int64; }
struct GiftAsked { giftId @0 :Text; from @1 :Text; to @2 :Text; points @3 :Int64; }
struct Held { giftId @0 :Text; points @1 :Int64; }
struct Released { giftId @0 :Text; points @1 :Int64; }
struct Settled { giftId @0 :Text; }

struct Event {
  union {
    earned @0 :Earned;
    giftAsked @1 :GiftAsked;
    held @2 :Held;
    released @3 :Released;
    settled @4 :Settled;
  }
}

# --- Read model ---

struct Holder { id @0 :Text; points @1 :Int64; }

struct ListHolders $Bv.doc("Lists all cards, ordered by ID.") $Bv.route(method = "GET", path = "/api/cards")
    $Bv.scope("card:read") $Bv.everybodys $Bv.answers("HoldersPage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("The nextCursor of the previous page.");
}

struct HoldersPage {
  items @0 :List(Holder);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has not applied yet.");
}
