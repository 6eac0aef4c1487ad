# A customer has asked their bank for the money of a payment. Its id is what the provider calls it.
#
#   OPEN ──▶ WON     the money stays
#     └────▶ LOST    it has gone back: a refund on the payment
#
# Providers tell things twice, late and out of order: the first word of a dispute may be its end, and an end stands.
@0xb1e7c0a1d5f0d301;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::processor::dispute::wire");
$Bv.aggregate(name = "dispute", domain = "providers");

enum Status { open @0; won @1; lost @2; }
enum Outcome { won @0; lost @1; }

struct State $Bv.doc("The dispute as it stands.")
    $Bv.route(method = "GET", path = "/api/disputes/{id}") $Bv.scope("dispute:read")
    $Bv.grants(role = "staff", scopes = ["dispute:read"]) {
  id @0 :Text;
  paymentId @1 :Text;
  orderId @2 :Text;
  amount @3 :Money $Bv.optional;
  reason @4 :Text $Bv.doc("In the provider's words.");
  status @5 :Status;
  openedAt @6 :Int64 $Bv.instant;
  updatedAt @7 :Int64 $Bv.instant;
}

struct Open {
  paymentId @0 :Text $Bv.entityId $Bv.example("\"order-1\"");
  amount @1 :Money $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  reason @2 :Text $Bv.maxLength(200) $Bv.optional $Bv.example("\"fraudulent\"");
}
struct Close {
  paymentId @0 :Text $Bv.entityId $Bv.example("\"order-1\"");
  amount @1 :Money $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  reason @2 :Text $Bv.maxLength(200) $Bv.optional $Bv.example("\"fraudulent\"");
  outcome @3 :Outcome;
}

const paymentUnknown :Bv.Rejection = (code = "payment_unknown", why = "There is no such payment.");
const notDisputable :Bv.Rejection = (code = "not_disputable", why = "No money was taken from a card for the payment.");
const amountNotPositive :Bv.Rejection = (code = "amount_not_positive", why = "The amount is not above 0.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The amounts are of different currencies.");
const disputeExists :Bv.Rejection = (code = "dispute_exists", why = "This id is the dispute of another payment.");
const idTooLong :Bv.Rejection = (code = "id_too_long", why = "A dispute's id has at most 100 characters.");

struct Command {
  union {
    open @0 :Open $Bv.scope("dispute:write") $Bv.sender(operator)
        $Bv.doc("The provider tells of it. Accepted without effect if it is known already.")
        $Bv.rejects([.paymentUnknown, .notDisputable, .amountNotPositive, .currencyMixed, .disputeExists, .idTooLong])
        $Bv.route(method = "PUT", path = "/api/disputes/{id}", success = 201);
    # Not `close`: gRPC clients of Node have a method of that name already.
    conclude @1 :Close $Bv.scope("dispute:write") $Bv.sender(operator)
        $Bv.doc("The provider tells how it has ended; that opens it too. Accepted without effect if it is closed already.")
        $Bv.rejects([.paymentUnknown, .notDisputable, .amountNotPositive, .currencyMixed, .disputeExists, .idTooLong])
        $Bv.route(method = "PUT", path = "/api/disputes/{id}/outcome");
  }
}

struct Opened { id @0 :Text; paymentId @1 :Text; orderId @2 :Text; amount @3 :Money; reason @4 :Text; at @5 :Int64 $Bv.instant; }
struct Closed { outcome @0 :Outcome; amount @1 :Money $Bv.doc("What it was about in the end."); at @2 :Int64 $Bv.instant; }

struct Event {
  union {
    opened @0 :Opened;
    closed @1 :Closed;
  }
}
