# A customer has asked their bank for the money of a payment. Its id is what the provider calls it.
#
#   OPEN ──▶ LOST or PREVENTED ──late win──▶ WON
#     └───────────────────────────────────────┘
#
# An open dispute is an inquiry or a chargeback. An inquiry can become a chargeback, even after it was closed.
# Providers report twice, late and out of order: the first report may be the outcome, and a won chargeback is final.
@0xb1e7c0a1d5f0d301;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::processor::dispute::wire");
$Bv.aggregate(name = "dispute", domain = "providers");

enum Status { open @0; won @1; lost @2; prevented @3; }
enum Outcome { won @0; lost @1; prevented @2; }

struct State $Bv.doc("The current state of the dispute.")
    $Bv.route(method = "GET", path = "/api/disputes/{id}") $Bv.scope("dispute:read")
    $Bv.grants(role = "staff", scopes = ["dispute:read"]) {
  id @0 :Text;
  paymentId @1 :Text;
  orderId @2 :Text;
  amount @3 :Money $Bv.optional;
  reason @4 :Text $Bv.doc("The reason given by the provider.");
  status @5 :Status;
  openedAt @6 :Int64 $Bv.instant;
  updatedAt @7 :Int64 $Bv.instant;
  inquiry @8 :Bool $Bv.doc("The bank only asks for information. Shipping and refunds remain possible.");
  fee @9 :Money $Bv.optional $Bv.doc("The provider's fees so far, in the currency of the merchant's balance.");
  lostMinor @10 :Int64 $Bv.doc("What the provider withdrew and did not return, in the currency of `amount`. 0 while the dispute is open.");
  numbered @11 :Bool $Bv.internal $Bv.doc("Its last event had a number, so the next one has one too.");
  wallet @12 :Text $Bv.doc("Set if the payment is a top-up of this wallet.");
}

struct Open {
  paymentId @0 :Text $Bv.entityId $Bv.example("\"order-1\"");
  amount @1 :Money $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  reason @2 :Text $Bv.maxLength(200) $Bv.optional $Bv.example("\"fraudulent\"");
  inquiry @3 :Bool $Bv.doc("The bank only asks for information. Shipping and refunds remain possible.");
  fee @4 :Money $Bv.optional $Bv.doc("The provider's fees so far, in the currency of the merchant's balance.") $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  topUp @5 :Bool $Bv.doc("paymentId names a wallet top-up, not the payment of an order.");
}
struct Close {
  paymentId @0 :Text $Bv.entityId $Bv.example("\"order-1\"");
  amount @1 :Money $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  reason @2 :Text $Bv.maxLength(200) $Bv.optional $Bv.example("\"fraudulent\"");
  outcome @3 :Outcome;
  inquiry @4 :Bool $Bv.doc("It ended as an inquiry, without a chargeback.");
  fee @5 :Money $Bv.optional $Bv.doc("The provider's fees so far, in the currency of the merchant's balance.") $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  lost @6 :Money $Bv.optional $Bv.doc("What the provider withdrew and did not return, if it is not the default: `amount` for a lost dispute, otherwise nothing.") $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  topUp @7 :Bool $Bv.doc("paymentId names a wallet top-up, not the payment of an order.");
}

const paymentUnknown :Bv.Rejection = (code = "payment_unknown", why = "There is no such payment.");
const notDisputable :Bv.Rejection = (code = "not_disputable", why = "The payment has no captured card charge.");
const amountNotPositive :Bv.Rejection = (code = "amount_not_positive", why = "The amount must be positive.");
const outOfRange :Bv.Rejection = (code = "out_of_range", why = "The loss is negative or too large, or the dispute was won.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The amounts are in different currencies.");
const disputeExists :Bv.Rejection = (code = "dispute_exists", why = "A dispute with this ID belongs to another payment.");
const idTooLong :Bv.Rejection = (code = "id_too_long", why = "A dispute's ID has at most 100 characters.");

struct Command {
  union {
    open @0 :Open $Bv.scope("dispute:write") $Bv.sender(operator)
        $Bv.doc("Records a dispute reported by the provider. Updates the fee of an open one, and turns an inquiry into a chargeback.")
        $Bv.rejects([.paymentUnknown, .notDisputable, .amountNotPositive, .currencyMixed, .disputeExists, .idTooLong])
        $Bv.route(method = "PUT", path = "/api/disputes/{id}", success = 201);
    # Not `close`: gRPC clients of Node have a method of that name already.
    conclude @1 :Close $Bv.scope("dispute:write") $Bv.sender(operator)
        $Bv.doc("Records the outcome reported by the provider, opening the dispute if needed. A later report replaces the outcome unless a chargeback was won.")
        $Bv.rejects([.outOfRange, .paymentUnknown, .notDisputable, .amountNotPositive, .currencyMixed, .disputeExists, .idTooLong])
        $Bv.route(method = "PUT", path = "/api/disputes/{id}/outcome");
  }
}

# `number` counts a dispute's events from 1. It is 0 in events that version 0.2.0 can process.
struct Opened {
  id @0 :Text;
  paymentId @1 :Text;
  orderId @2 :Text;
  amount @3 :Money;
  reason @4 :Text;
  at @5 :Int64 $Bv.instant;
  inquiry @6 :Bool;
  fee @7 :Money $Bv.optional;
  number @8 :UInt64;
  wallet @9 :Text $Bv.doc("Set if the payment is a top-up of this wallet.");
}
struct Closed {
  outcome @0 :Outcome;
  amount @1 :Money $Bv.doc("The final disputed amount.");
  at @2 :Int64 $Bv.instant;
  inquiry @3 :Bool;
  fee @4 :Money $Bv.optional;
  lost @5 :Money $Bv.optional $Bv.doc("What the provider withdrew and did not return, if it is not the default: `amount` for a lost dispute, otherwise nothing.");
  number @6 :UInt64;
}
struct Revised {
  status @0 :Status;
  amount @1 :Money;
  inquiry @2 :Bool;
  fee @3 :Money $Bv.optional;
  lostMinor @4 :Int64;
  number @5 :UInt64;
  at @6 :Int64 $Bv.instant;
}

struct Event {
  union {
    opened @0 :Opened;
    closed @1 :Closed;
    revised @2 :Revised $Bv.doc("An inquiry became a chargeback, or the outcome, the loss or the fee changed.");
  }
}
