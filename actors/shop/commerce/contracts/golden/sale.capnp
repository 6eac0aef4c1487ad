# A price with a beginning and an end, judged when it is read. With a quota, a buyer claims his units first:
#
#            claim           buy (a checkout)
#   left ───────────▶ held ───────────────────▶ sold
#     ◀───────────────┘  ◀──────────────────────┘
#        its time ends     giveBack; to `left` if the claim has ended
@0xb1e7c0a1d5f05008;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Phase = import "/actors/shop/commerce/contracts/sale_ticker.capnp".Phase;

$Cxx.namespace("bv::commerce::sale::wire");
$Bv.aggregate(name = "sale", domain = "ecommerce", snapshotEvery = 1000);

struct Plan {
  sku @0 :Text $Bv.refers("inventory") $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"MUG-1\"");
  price @1 :Money $Bv.example("{\"minor\": 1000, \"currency\": \"USD\"}");
  from @2 :Int64 $Bv.instant $Bv.doc("Absent: now.");
  until @3 :Int64 $Bv.instant $Bv.example("\"2100-01-01T00:00:00Z\"");
  quota @4 :UInt32 $Bv.max(1000000) $Bv.doc("Units at this price. 0: all there are, and nobody has to claim them.");
  perCustomerMax @5 :UInt32 $Bv.max(1000) $Bv.doc("Of the quota; 0: no limit.");
}

struct Hold { customer @0 :Text; quantity @1 :UInt32; expiresAt @2 :Int64 $Bv.instant; }
struct Purchase { orderId @0 :Text; customer @1 :Text; quantity @2 :UInt32; heldUntil @3 :Int64 $Bv.instant; }
struct Buyer { customer @0 :Text; quantity @1 :UInt32; }

struct State $Bv.doc("The sale as it stands. Shoppers look at its ticker.")
    $Bv.route(method = "GET", path = "/api/sales/{id}") $Bv.scope("sale:read")
    $Bv.grants(role = "customer", scopes = ["sale:claim"])
    $Bv.grants(role = "staff", scopes = ["sale:read", "sale:write"]) {
  plan @0 :Plan $Bv.optional;
  held @1 :UInt32;
  sold @2 :UInt32;
  holds @3 :List(Hold) $Bv.key("customer") $Bv.internal $Bv.doc("Oldest first; so the first one ends first.");
  purchases @4 :List(Purchase) $Bv.key("orderId") $Bv.internal;
  buyers @5 :List(Buyer) $Bv.key("customer") $Bv.internal;
  told @6 :Announced $Bv.optional $Bv.internal $Bv.doc("What its ticker was told last.");
  id @7 :Text;
}

struct Withdraw {}
struct Claim { quantity @0 :UInt32 = 1 $Bv.min(1) $Bv.max(1000); }
struct Buy { orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); customer @1 :Text $Bv.minLength(1) $Bv.maxLength(128); quantity @2 :UInt32 $Bv.min(1) $Bv.max(1000); }
struct GiveBack { orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }
struct Tick {}

const saleExists :Bv.Rejection = (code = "sale_exists", why = "There is another sale of this id.");
const planUnsound :Bv.Rejection = (code = "plan_unsound", why = "It ends before it begins, its price is none that the product can have, or it has a limit and no quota.");
const productUnknown :Bv.Rejection = (code = "product_unknown", why = "The catalogue has no such product.");
const quotaAboveStock :Bv.Rejection = (code = "quota_above_stock", why = "Fewer units are available.");
const salesOverlap :Bv.Rejection = (code = "sales_overlap", why = "The product has another sale at that time, or as many as it may.");
const saleUnknown :Bv.Rejection = (code = "sale_unknown", why = "There is no such sale.");
const saleNotBegun :Bv.Rejection = (code = "sale_not_begun", why = "Its time has not come.");
const saleOver :Bv.Rejection = (code = "sale_over", why = "Its time is over.");
const soldOut :Bv.Rejection = (code = "sold_out", why = "Fewer units are left. Some may come back, of those who don't buy what they have claimed.");
const customerLimit :Bv.Rejection = (code = "customer_limit", why = "It is more than one customer may have.");
const claimExpired :Bv.Rejection = (code = "claim_expired", why = "The units are not held for this customer (any more).");

struct Command {
  union {
    schedule @0 :Plan $Bv.scope("sale:write")
        $Bv.doc("Plans the sale. The same again is accepted without effect.")
        $Bv.rejects([.saleExists, .planUnsound, .productUnknown, .quotaAboveStock, .salesOverlap])
        $Bv.route(method = "PUT", path = "/api/sales/{id}", success = 201);
    withdraw @1 :Withdraw $Bv.scope("sale:write")
        $Bv.doc("Ends it now. Who has claimed units can still buy them.")
        $Bv.route(method = "DELETE", path = "/api/sales/{id}");
    claim @2 :Claim $Bv.scope("sale:claim")
        $Bv.doc("Holds so many units in all for the caller, at the sale's price, for as long as a reservation. He then puts them into his cart and checks out.")
        $Bv.rejects([.saleUnknown, .saleNotBegun, .saleOver, .soldOut, .customerLimit])
        $Bv.route(method = "POST", path = "/api/sales/{id}/claims", success = 201);
    buy @3 :Buy $Bv.internal $Bv.doc("A checkout takes what its customer has claimed. The same order again is accepted without effect.") $Bv.rejects([.claimExpired]);
    giveBack @4 :GiveBack $Bv.internal $Bv.doc("The order came to nothing. Without effect if it has bought nothing.");
    tick @5 :Tick $Bv.internal $Bv.timer $Bv.doc("Sent by its timer: ends claims, and tells what is new.");
  }
}

struct Scheduled { id @0 :Text; plan @1 :Plan; at @2 :Int64 $Bv.instant; }
struct Withdrawn { sku @0 :Text; at @1 :Int64 $Bv.instant; }
struct Claimed { hold @0 :Hold $Bv.doc("As it then is."); }
struct ClaimExpired { customer @0 :Text; }
struct Bought { sku @0 :Text; purchase @1 :Purchase; }
struct GivenBack { sku @0 :Text; purchase @1 :Purchase; heldAgain @2 :Bool; }
struct Announced { phase @0 :Phase; left @1 :UInt32; number @2 :UInt64; at @3 :Int64 $Bv.instant; }

struct Event {
  union {
    scheduled @0 :Scheduled;
    withdrawn @1 :Withdrawn;
    claimed @2 :Claimed;
    claimExpired @3 :ClaimExpired;
    bought @4 :Bought;
    givenBack @5 :GivenBack;
    announced @6 :Announced $Bv.doc("At most five times a second.");
  }
}
