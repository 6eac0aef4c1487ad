# What the sagas of this domain begin with.
@0xb1e7c0a1d5f0b005;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::providers::wire");

# Money that the shop owes to a wallet.
struct Repayment {
  transferId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  wallet @1 :Text $Bv.entityId;
  amount @2 :Money;
  paymentId @3 :Text $Bv.doc("The payment that learns of the transfer.");
}

struct DisputedOrder {
  disputeId @0 :Text $Bv.entityId;
  orderId @1 :Text $Bv.entityId;
  paymentId @2 :Text $Bv.entityId;
  lost @3 :Money $Bv.optional;
}

# A dispute as of one of its events.
struct DisputeChange {
  disputeId @0 :Text $Bv.entityId;
  orderId @1 :Text $Bv.maxLength(128) $Bv.doc("Empty for a top-up or a charge.");
  paymentId @2 :Text $Bv.entityId;
  number @3 :UInt64 $Bv.min(1);
  chargebackOpen @4 :Bool;
  lostMinor @5 :Int64;
  topUp @6 :Bool;
  disputedMinor @7 :Int64;
}

struct StatementPart {
  reconciliation @0 :Text $Bv.entityId;
  number @1 :UInt32;
  since @2 :Int64 $Bv.instant;
  cursor @3 :Text $Bv.maxLength(300);
  topUps @4 :Bool;
}
