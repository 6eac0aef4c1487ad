# What a decision records about the fraud risk of a payment (docs/adr/0054-fraud-scoring.md).
@0xb6382c78dfe56c25;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::risk::wire");

enum Subject { checkout @0; wallet @1; }
enum Action { allow @0; review @1; decline @2; }

struct Score {
  version @0 :UInt32 $Bv.doc("The version of the model.");
  score @1 :Float64 $Bv.doc("The estimated probability of fraud.");
  shadow @2 :Bool $Bv.doc("The score had no effect.");
}

struct Reason $Bv.doc("A feature that raised the score.") {
  feature @0 :Text;
  value @1 :Float64;
  logOdds @2 :Float64 $Bv.doc("What it added, compared with an average payment.");
}

struct Assessment {
  id @0 :Text $Bv.doc("`order.ID`, `payment.INTENT` or `transfer.ACCOUNT.ID`.");
  subject @1 :Subject;
  payer @2 :Text;
  destination @3 :Text $Bv.doc("An order's country and region, or the account that is paid.");
  amount @4 :Money;
  at @5 :Int64 $Bv.instant;
  action @6 :Action;
  values @7 :List(Float64) $Bv.doc("The features as they were at that time, in the order that /api/bv/fraud/examples names. A missing one is null.");
  model @8 :Text;
  scores @9 :List(Score) $Bv.doc("Empty if the model had no version in use.");
  reasons @10 :List(Reason) $Bv.doc("The strongest first. Empty for an allowed payment.");
  perDollar @11 :Float64 $Bv.doc("The policy's exchange rate for the amount; 0 if it had none.");
}

# Tells a saga that its payment is declined or needs a review. It is also the input of that review.
struct Screening {
  id @0 :Text;
  action @1 :Action;
  payer @2 :Text;
  payee @3 :Text;  # the owner of the account that is paid; empty for an order
  amount @4 :Money;
  at @5 :Int64 $Bv.instant;
  reviewMinutes @6 :UInt32;
  approveOnExpiry @7 :Bool;
}

struct Attempt {
  at @0 :Int64 $Bv.instant;
  dollars @1 :Float64;  # at the built-in rate, for nodes below feature level 7
  destinationHash @2 :UInt32;
  failed @3 :Bool;
  amount @4 :Money $Bv.optional;  # absent if such a node stored the attempt
}

# A payer's assessed payments.
struct History {
  count @0 :UInt32;
  firstAt @1 :Int64 $Bv.instant;
  recent @2 :List(Attempt);  # the oldest first
}

# A row of the read model `bv_fraud`, about a customer or an account.
struct Party {
  walletHistory @0 :History;
  frauds @1 :UInt32;
  fraudsReceived @2 :UInt32;
}
