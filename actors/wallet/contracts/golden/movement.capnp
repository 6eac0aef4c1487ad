# What the sagas of payments begin with.
@0xb1e7c0a1d5f06103;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::payments_sagas::wire");

# Money that goes from one account to another.
struct Movement {
  intentId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  from @1 :Text $Bv.minLength(1) $Bv.maxLength(128);
  to @2 :Text $Bv.minLength(1) $Bv.maxLength(128);
  amount @3 :Money;
  memo @4 :Text $Bv.maxLength(140);
  barcode @5 :Text $Bv.maxLength(128) $Bv.doc("Its number; empty if there is none.");
}

struct GivingBack {
  intentId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  refundId @1 :Text $Bv.minLength(1) $Bv.maxLength(64);
  from @2 :Text $Bv.minLength(1) $Bv.maxLength(128);
  to @3 :Text $Bv.minLength(1) $Bv.maxLength(128);
  amount @4 :Money;
}

# A merchant's takings, held in two parts.
struct Settlement {
  settlementId @0 :Text $Bv.minLength(1) $Bv.maxLength(100);
  account @1 :Text $Bv.minLength(1) $Bv.maxLength(128);
  currency @2 :Text $Bv.minLength(3) $Bv.maxLength(3);
  feeMinor @3 :Int64;
  payoutMinor @4 :Int64;
  feeTo @5 :Text $Bv.maxLength(128) $Bv.doc("Empty in what the first release began: the platform's accounts as they are usually called.");
  payoutTo @6 :Text $Bv.maxLength(128);
}
