# What a card's processor remembers of a payment, for one that is made by wallet. Its id is the payment's. The money itself
# is on the ledger's accounts; this sees to it that nothing is held after a reversal, and that no more goes back than was taken.
@0xb1e7c0a1d5f0b001;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::providers::debit::wire");
$Bv.aggregate(name = "debit", domain = "providers");

struct State $Bv.doc("What an order has taken from a wallet.")
    $Bv.route(method = "GET", path = "/api/debits/{id}") $Bv.scope("debit:read")
    $Bv.grants(role = "staff", scopes = ["debit:read"]) {
  wallet @0 :Text;
  amount @1 :Money $Bv.optional $Bv.doc("What was asked for; absent if it was reversed before that.");
  takenMinor @2 :Int64;
  givenBackMinor @3 :Int64;
  closed @4 :Bool $Bv.doc("It was reversed.");
  refunds @5 :List(Text) $Bv.doc("References of those that were made; an empty one is the reversal's.");
}

struct Open { wallet @0 :Text $Bv.entityId; amount @1 :Money; }
struct RecordCapture { minor @0 :Int64 $Bv.min(1); }
struct GiveBack { reference @0 :Text $Bv.minLength(1) $Bv.maxLength(256); minor @1 :Int64 $Bv.min(1); }
struct Close {}

const paymentReversed :Bv.Rejection = (code = "payment_reversed", why = "It was taken back before it came.");
const walletUnknown :Bv.Rejection = (code = "wallet_unknown", why = "The customer has no wallet.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The wallet has another currency.");
const approvalNeeded :Bv.Rejection = (code = "approval_needed", why = "So much leaves a wallet only with somebody's approval.");
const debitUnknown :Bv.Rejection = (code = "debit_unknown", why = "No money was asked for, or none was taken.");

struct Command {
  union {
    open @0 :Open $Bv.internal $Bv.doc("Money is about to be held. Accepted without effect if it is open.")
        $Bv.rejects([.paymentReversed, .walletUnknown, .currencyMixed, .approvalNeeded]);
    recordCapture @1 :RecordCapture $Bv.internal $Bv.doc("The money has left the wallet. It goes back at once if the payment was reversed meanwhile.")
        $Bv.rejects([.debitUnknown]);
    giveBack @2 :GiveBack $Bv.internal $Bv.doc("A refund, of at most what is left. The same reference again is accepted without effect.")
        $Bv.rejects([.debitUnknown]);
    close @3 :Close $Bv.internal $Bv.doc("Reverses it: all that is left goes back, and it can't be opened any more.");
  }
}

struct Opened { wallet @0 :Text; amount @1 :Money; }
struct Taken { minor @0 :Int64; }
struct GivenBack {
  id @0 :Text;
  number @1 :UInt32 $Bv.doc("Counted from 1.");
  reference @2 :Text;
  wallet @3 :Text;
  amount @4 :Money;
}
struct Closed {}

struct Event {
  union {
    opened @0 :Opened;
    taken @1 :Taken;
    givenBack @2 :GivenBack $Bv.doc("It is owed from here on, and sent a moment later.");
    closed @3 :Closed;
  }
}
