# What the commerce sagas begin with.
@0xb1e7c0a1d5f06101;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Line = import "/actors/shop/commerce/contracts/line.capnp".Line;
using Units = import "/actors/shop/commerce/contracts/order.capnp".Units;
using Particulars = import "/actors/shop/commerce/contracts/bill.capnp".Particulars;
using Means = import "/actors/shop/commerce/contracts/means.capnp".Means;
using PaymentWait = import "/actors/shop/commerce/contracts/means.capnp".PaymentWait;
using Risk = import "/actors/shared/risk/contracts/bv_risk.capnp";

$Cxx.namespace("bv::commerce_sagas::wire");

# What an order takes of something that is limited.
struct Share {
  promotion @0 :Text $Bv.doc("Either promotion or sale is set.");
  sale @1 :Text;
  quantity @2 :UInt32;
}

# The cart as it was when its owner checked out.
struct Purchase {
  orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(100);
  customer @1 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.doc("Also the ID of the customer's cart.");
  lines @2 :List(Line) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100);
  total @3 :Money;
  orderedAt @4 :Int64 $Bv.instant;
  particulars @5 :Particulars $Bv.optional;
  shares @6 :List(Share);
  waits @7 :PaymentWait $Bv.optional;
  screening @8 :Risk.Screening $Bv.optional;
  authorizeBy @9 :Int64 $Bv.instant $Bv.doc("Absent for the default deadline.");
}

# A payment without an order.
struct DirectCharge {
  paymentId @0 :Text $Bv.minLength(1) $Bv.maxLength(100);
  customer @1 :Text $Bv.minLength(1) $Bv.maxLength(128);
  amount @2 :Money;
  means @3 :Means $Bv.optional;
  authorizeBy @4 :Int64 $Bv.instant;
}

# An order that its customer wants to be rid of, or of which the merchant gives money back.
struct Reversal {
  orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(100);
  paymentId @1 :Text $Bv.minLength(1) $Bv.maxLength(128);
  lines @2 :List(Line) $Bv.key("sku") $Bv.maxLength(100) $Bv.doc("The units to restock.");
  total @3 :Money;
  reason @4 :Text $Bv.personal $Bv.maxLength(200);
  refundId @5 :Text $Bv.maxLength(128) $Bv.doc("ID of the refund that the merchant accepted; empty for a full reversal.");
  refund @6 :Money $Bv.optional $Bv.doc("The refund amount; defaults to the remaining amount.");
  placedAt @7 :Int64 $Bv.instant $Bv.doc("When the order was placed.");
  customer @8 :Text;
  means @9 :Means $Bv.optional;
  shares @10 :List(Share) $Bv.doc("Coupon uses and sale quotas to release.");
}

# A refund that somebody made on a payment.
struct Payout {
  paymentId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  refundId @1 :Text $Bv.minLength(1) $Bv.maxLength(128);
  amount @2 :Money;
  customer @3 :Text;
  means @4 :Means $Bv.optional;
  attempt @5 :UInt32;
  providerId @6 :Text $Bv.doc("Set to check a pending refund instead of making one.");
}

# Goods of an order that are to be sold again.
struct Homecoming {
  orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(100);
  lines @1 :List(Units) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100);
  placedAt @2 :Int64 $Bv.instant $Bv.doc("When the order was placed.");
}

# Goods that a customer gets for those that he has sent back.
struct Exchange {
  orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(100);
  returnId @1 :Text $Bv.minLength(1) $Bv.maxLength(128);
  lines @2 :List(Units) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100);
}
