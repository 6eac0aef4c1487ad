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
  statement @4;  # tell a page of what became of the payments of one purpose; answered with a Statement
  openPage @5;   # create the provider's payment page, on which the customer authorizes the amount
  checkPage @6;  # succeeds once the amount is held; else rejected: payment_pending, payment_abandoned, payment_declined
}

# Clients choose the ids of both: the same id may be an order's and a top-up's.
enum Purpose { order @0; topUp @1; }

struct Instruction {
  operation @0 :Operation;
  paymentId @1 :Text $Bv.minLength(1) $Bv.maxLength(128);
  orderId @2 :Text $Bv.maxLength(128);
  amount @3 :Money;
  reference @4 :Text $Bv.maxLength(256) $Bv.doc("For a refund: its idempotency key.");
  token @5 :Text $Bv.maxLength(255) $Bv.doc("For an authorization: the card token that the provider issued to the browser.");
  purpose @6 :Purpose;
  since @7 :Int64 $Bv.instant $Bv.doc("For a statement: older payments may be omitted.");
  cursor @8 :Text $Bv.maxLength(300) $Bv.doc("For a statement: `next` from the previous page.");
  hosted @9 :Bool $Bv.doc("The customer pays on the provider's page. A reversal also closes that page.");
  pageExpiresAt @10 :Int64 $Bv.instant $Bv.doc("When the page stops accepting payments. Absent after a checkout has ended.");
  pageId @11 :Text $Bv.maxLength(255) $Bv.doc("`pageId` from the response to openPage, if the saga has it.");
  attempt @12 :UInt32 $Bv.doc("For a refund: counts from 0. Each attempt of a reference is paid at most once.");
  refundId @13 :Text $Bv.maxLength(100) $Bv.doc("For a refund: the provider's ID. If set, the refund is only looked up.");
  authorizeBy @14 :Int64 $Bv.instant $Bv.doc("For an authorization: the caller's deadline, after which it reverses the payment. May be absent.");
}

enum RefundStatus { paid @0; pending @1; failed @2; }

struct RefundOutcome {
  status @0 :RefundStatus;
  id @1 :Text $Bv.maxLength(100) $Bv.doc("The provider's ID for the refund; empty if it made none.");
  failure @2 :Text $Bv.maxLength(200);
}

# What a provider reports about a refund on its own initiative: the input of the saga `refund_report_saga` (calls.hpp).
struct RefundReport {
  paymentId @0 :Text $Bv.entityId;
  reference @1 :Text $Bv.maxLength(128) $Bv.doc("From the instruction; empty for a reversal, and if the shop did not request the refund.");
  attempt @2 :UInt32;
  reversal @3 :Bool;
  amount @4 :Money;
  outcome @5 :RefundOutcome;
}

struct Acknowledgement {
  authorizationCode @0 :Text;
  pageId @1 :Text $Bv.doc("For openPage: the provider's ID for the page.");
  redirectUrl @2 :Text $Bv.doc("For openPage: the URL of the page. Empty for the mock, which has no page.");
  refund @3 :RefundOutcome $Bv.optional $Bv.doc("For a refund or reversal. Absent means paid.");
}

# What a provider says of one payment. Amounts are in minor units of its currency.
struct Entry {
  paymentId @0 :Text $Bv.maxLength(128) $Bv.doc("Empty if the payment did not originate in this system.");
  reference @1 :Text $Bv.maxLength(255) $Bv.doc("The provider's ID for the payment.");
  currency @2 :Text $Bv.maxLength(3);
  held @3 :Int64;
  taken @4 :Int64;
  givenBack @5 :Int64 $Bv.doc("The sum of refunds and lost disputes.");
  disputed @6 :Bool $Bv.doc("A dispute is open.");
  fee @7 :Money $Bv.optional $Bv.doc("The provider's fee for the payment, in the currency of the merchant's balance.");
}

struct Statement {
  entries @0 :List(Entry) $Bv.maxLength(100) $Bv.doc("Omits payments with no held or captured amount.");
  next @1 :Text $Bv.maxLength(300) $Bv.doc("Empty on the last page.");
}

# What the sagas begin with that do for a wallet what a processor does for a card.
struct WalletInstruction {
  paymentId @0 :Text $Bv.minLength(1) $Bv.maxLength(100);
  customer @1 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.doc("Also the ID of the customer's wallet.");
  amount @2 :Money;
  reference @3 :Text $Bv.maxLength(256);
}
