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
  skus @6 :List(Text) $Bv.maxLength(500) $Bv.doc("With categories: the goods that it is for. Neither: all.") $Bv.example("[]");
  categories @7 :List(Text) $Bv.maxLength(50) $Bv.example("[]");
  minimum @8 :Money $Bv.optional $Bv.doc("What these goods must be worth.");
  from @9 :Int64 $Bv.instant;
  until @10 :Int64 $Bv.instant $Bv.doc("Absent: no end.") $Bv.example("\"2100-01-01T00:00:00Z\"");
  automatic @11 :Bool $Bv.doc("It holds without its code.");
  combines @12 :Bool $Bv.doc("It holds beside others that combine, and for goods that have a sale's price. Else it stands alone.");
  usesMax @13 :UInt32 $Bv.max(1000000) $Bv.doc("0: no limit.");
  usesPerCustomerMax @14 :UInt32 $Bv.max(1000000) $Bv.doc("0: no limit.");
}

struct Use { orderId @0 :Text; customer @1 :Text; }
struct User { customer @0 :Text; uses @1 :UInt32; }

struct State $Bv.doc("The promotion as it stands.")
    $Bv.route(method = "GET", path = "/api/promotions/{id}") $Bv.scope("promotion:read")
    $Bv.grants(role = "staff", scopes = ["promotion:read", "promotion:write"]) {
  offer @0 :Offer $Bv.optional;
  used @1 :UInt32 $Bv.doc("Orders that have it; counted while it has a limit.");
  uses @2 :List(Use) $Bv.key("orderId") $Bv.internal;
  users @3 :List(User) $Bv.key("customer") $Bv.internal;
}

struct Withdraw {}
struct Redeem { orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); customer @1 :Text $Bv.minLength(1) $Bv.maxLength(128); }
struct GiveBack { orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }

const offerUnsound :Bv.Rejection = (code = "offer_unsound", why = "It lacks what its kind needs, or ends before it begins.");
const codeTaken :Bv.Rejection = (code = "code_taken", why = "Another promotion has this code, in other letters' case.");
const tooManyPromotions :Bv.Rejection = (code = "too_many_promotions", why = "As many hold without a code as may.");
const couponUsedUp :Bv.Rejection = (code = "coupon_used_up", why = "It has been used as often as it may, in all or by this customer.");

struct Command {
  union {
    offer @0 :Offer $Bv.scope("promotion:write")
        $Bv.doc("Makes the promotion, or changes it; its uses stay counted.")
        $Bv.rejects([.offerUnsound, .codeTaken, .tooManyPromotions])
        $Bv.route(method = "PUT", path = "/api/promotions/{id}");
    withdraw @1 :Withdraw $Bv.scope("promotion:write")
        $Bv.doc("Ends it now. What has been promised to a cart holds until its time is over.")
        $Bv.route(method = "DELETE", path = "/api/promotions/{id}");
    redeem @2 :Redeem $Bv.internal $Bv.doc("A checkout uses it. The same order again is accepted without effect.") $Bv.rejects([.couponUsedUp]);
    giveBack @3 :GiveBack $Bv.internal $Bv.doc("The order came to nothing. Without effect if it has not used it.");
  }
}

struct Offered { offer @0 :Offer; at @1 :Int64 $Bv.instant; }
struct Withdrawn { at @0 :Int64 $Bv.instant; }
struct Redeemed { orderId @0 :Text; customer @1 :Text; at @2 :Int64 $Bv.instant; }
struct GivenBack { orderId @0 :Text; customer @1 :Text; at @2 :Int64 $Bv.instant; }

struct Event {
  union {
    offered @0 :Offered;
    withdrawn @1 :Withdrawn;
    redeemed @2 :Redeemed;
    givenBack @3 :GivenBack;
  }
}
