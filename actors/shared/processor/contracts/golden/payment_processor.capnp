# What sagas ask of a payment processor and what it answers. Every request comes under an idempotency key.
@0xb1e7c0a1d5f06102;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::processor::wire");

enum Operation {
  authorize @0;  # hold the money
  capture @1;    # take what is held, or a part of it; the rest is let go of
  reverse @2;    # let go of what is held, give back what was taken; without effect if there is nothing. An
                 # authorization that arrives after it, late, is declined: else it would hold money for ever
  refund @3;     # give back a part or all of what was taken
  statement @4;  # tell a page of what became of the payments of orders; answered with a Statement
}

# Clients choose the ids of both: the same id may be an order's and a top-up's.
enum Purpose { order @0; topUp @1; }

struct Instruction {
  operation @0 :Operation;
  paymentId @1 :Text $Bv.minLength(1) $Bv.maxLength(128);
  orderId @2 :Text $Bv.maxLength(128);
  amount @3 :Money;
  reference @4 :Text $Bv.maxLength(256) $Bv.doc("Of a refund: the same one is paid once.");
  token @5 :Text $Bv.maxLength(255) $Bv.doc("Of an authorization: what the provider has given the browser for the card.");
  purpose @6 :Purpose;
  since @7 :Int64 $Bv.instant $Bv.doc("Of a statement: older payments may be left out.");
  cursor @8 :Text $Bv.maxLength(300) $Bv.doc("Of a statement: `next` of the page before.");
}

struct Acknowledgement {
  authorizationCode @0 :Text;
}

# What a provider says of one payment. Amounts are in minor units of its currency.
struct Entry {
  paymentId @0 :Text $Bv.maxLength(128) $Bv.doc("Empty if it was not made from here.");
  reference @1 :Text $Bv.maxLength(255) $Bv.doc("What the provider calls it.");
  currency @2 :Text $Bv.maxLength(3);
  held @3 :Int64;
  taken @4 :Int64;
  givenBack @5 :Int64 $Bv.doc("By refunds, and by disputes that were lost.");
  disputed @6 :Bool $Bv.doc("A dispute is open.");
}

struct Statement {
  entries @0 :List(Entry) $Bv.maxLength(100) $Bv.doc("Payments for which no money is held and none was taken are left out.");
  next @1 :Text $Bv.maxLength(300) $Bv.doc("Empty on the last page.");
}

# What the sagas begin with that do for a wallet what a processor does for a card.
struct WalletInstruction {
  paymentId @0 :Text $Bv.minLength(1) $Bv.maxLength(100);
  customer @1 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.doc("Their wallet has the same id.");
  amount @2 :Money;
  reference @3 :Text $Bv.maxLength(256);
}
