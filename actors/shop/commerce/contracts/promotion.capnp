# A reduction. Its id is the code that customers type, in any case; or it holds without one.
@0xb1e7c0a1d5f05007;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::commerce::promotion::wire");
$Bv.aggregate(name = "promotion", domain = "ecommerce", snapshotEvery = 1000);

enum Kind {
  percent @0;
  amount @1;
  freeShipping @2;
  takeAndPay @3;  # "3 for 2": of each so many units the cheapest are free
}

struct Offer {
  name @0 :Text $Bv.minLength(1) $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Ten off\"");
  kind @1 :Kind $Bv.example("\"percent\"");
  percent @2 :UInt32 $Bv.max(100) $Bv.example("10");
  amount @3 :Money $Bv.optional;
  take @4 :UInt32 $Bv.max(1000);
  pay @5 :UInt32 $Bv.max(1000);
  skus @6 :List(Text) $Bv.maxLength(500) $Bv.doc("Together with categories, the eligible goods. If both are empty, all goods are eligible.") $Bv.example("[]");
  categories @7 :List(Text) $Bv.maxLength(50) $Bv.example("[]");
  minimum @8 :Money $Bv.optional $Bv.doc("Minimum value of the eligible goods.");
  from @9 :Int64 $Bv.instant;
  until @10 :Int64 $Bv.instant $Bv.doc("Absent: no end.") $Bv.example("\"2100-01-01T00:00:00Z\"");
  automatic @11 :Bool $Bv.doc("Applies without entering the code.");
  combines @12 :Bool $Bv.doc("Can be combined with other combinable promotions and with sale prices.");
  usesMax @13 :UInt32 $Bv.max(1000000) $Bv.doc("0: no limit.");
  usesPerCustomerMax @14 :UInt32 $Bv.max(1000000) $Bv.doc("0: no limit. A coupon code is also counted per e-mail address.");
}

struct Use { orderId @0 :Text; customer @1 :Text; emailFingerprint @2 :Text; }
struct User { customer @0 :Text; uses @1 :UInt32; }

struct State $Bv.doc("The current state of the promotion.")
    $Bv.route(method = "GET", path = "/api/promotions/{id}") $Bv.scope("promotion:read")
    $Bv.grants(role = "staff", scopes = ["promotion:read", "promotion:write"]) {
  offer @0 :Offer $Bv.optional;
  used @1 :UInt32 $Bv.doc("Number of orders that used the promotion; counted only while it has a limit.");
  uses @2 :List(Use) $Bv.key("orderId") $Bv.internal;
  users @3 :List(User) $Bv.key("customer") $Bv.internal;
}

struct Withdraw {}
struct Redeem { orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); customer @1 :Text $Bv.minLength(1) $Bv.maxLength(128); emailFingerprint @2 :Text $Bv.maxLength(64); }
struct GiveBack { orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }

const offerUnsound :Bv.Rejection = (code = "offer_unsound", why = "The offer lacks a field that its kind requires, or ends before it begins.");
const codeTaken :Bv.Rejection = (code = "code_taken", why = "Another promotion has the same code, ignoring case.");
const tooManyPromotions :Bv.Rejection = (code = "too_many_promotions", why = "The maximum number of automatic promotions has been reached.");
const couponUsedUp :Bv.Rejection = (code = "coupon_used_up", why = "The coupon has reached its total or per-customer usage limit.");

struct Command {
  union {
    offer @0 :Offer $Bv.scope("promotion:write")
        $Bv.doc("Creates or updates the promotion. The usage count is kept.")
        $Bv.rejects([.offerUnsound, .codeTaken, .tooManyPromotions])
        $Bv.route(method = "PUT", path = "/api/promotions/{id}");
    withdraw @1 :Withdraw $Bv.scope("promotion:write")
        $Bv.doc("Ends the promotion now. Existing cart quotes remain valid until they expire.")
        $Bv.route(method = "DELETE", path = "/api/promotions/{id}");
    redeem @2 :Redeem $Bv.internal $Bv.doc("Redeems the promotion for an order. Idempotent.") $Bv.rejects([.couponUsedUp]);
    giveBack @3 :GiveBack $Bv.internal $Bv.doc("Releases the redemption of a failed or cancelled order. No effect if the order did not use the promotion.");
  }
}

struct Offered { offer @0 :Offer; at @1 :Int64 $Bv.instant; }
struct Withdrawn { at @0 :Int64 $Bv.instant; }
struct Redeemed { orderId @0 :Text; customer @1 :Text; at @2 :Int64 $Bv.instant; emailFingerprint @3 :Text; }
struct GivenBack { orderId @0 :Text; customer @1 :Text; at @2 :Int64 $Bv.instant; emailFingerprint @3 :Text; }

struct Event {
  union {
    offered @0 :Offered;
    withdrawn @1 :Withdrawn;
    redeemed @2 :Redeemed;
    givenBack @3 :GivenBack;
  }
}
