# What a card's processor remembers of a payment, for one that is made by wallet. Its id is the payment's. The money itself
# is on the ledger's accounts; this sees to it that nothing is held after a reversal, and that no more goes back than was taken.
@0xb1e7c0a1d5f0b001;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::providers::debit::wire");
$Bv.aggregate(name = "debit", domain = "providers");

struct State $Bv.doc("The debit of a wallet for an order.")
    $Bv.route(method = "GET", path = "/api/debits/{id}") $Bv.scope("debit:read")
    $Bv.grants(role = "staff", scopes = ["debit:read"]) {
  wallet @0 :Text;
  amount @1 :Money $Bv.optional $Bv.doc("The requested amount; absent if the debit was reversed before the request.");
  takenMinor @2 :Int64;
  givenBackMinor @3 :Int64;
  closed @4 :Bool $Bv.doc("The debit was reversed.");
  refunds @5 :List(Text) $Bv.doc("References of the refunds made. An empty reference denotes the reversal.");
}

struct Open { wallet @0 :Text $Bv.entityId; amount @1 :Money; }
struct RecordCapture { minor @0 :Int64 $Bv.min(1); }
struct GiveBack { reference @0 :Text $Bv.minLength(1) $Bv.maxLength(256); minor @1 :Int64 $Bv.min(1); }
struct Close {}

const paymentReversed :Bv.Rejection = (code = "payment_reversed", why = "The payment was reversed before this request arrived.");
const walletUnknown :Bv.Rejection = (code = "wallet_unknown", why = "The customer has no wallet.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The wallet has a different currency.");
const approvalNeeded :Bv.Rejection = (code = "approval_needed", why = "This amount requires approval.");
const debitUnknown :Bv.Rejection = (code = "debit_unknown", why = "The debit was not requested or not captured.");

struct Command {
  union {
    open @0 :Open $Bv.internal $Bv.doc("Opens the debit before funds are held. No effect if it is already open.")
        $Bv.rejects([.paymentReversed, .walletUnknown, .currencyMixed, .approvalNeeded]);
    recordCapture @1 :RecordCapture $Bv.internal $Bv.doc("Records that the wallet was debited. Refunds immediately if the payment has been reversed.")
        $Bv.rejects([.debitUnknown]);
    giveBack @2 :GiveBack $Bv.internal $Bv.doc("Refunds up to the remaining amount. Repeating a reference has no effect.")
        $Bv.rejects([.debitUnknown]);
    close @3 :Close $Bv.internal $Bv.doc("Reverses the debit and refunds the remaining amount. The debit cannot be reopened.");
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
    givenBack @2 :GivenBack $Bv.doc("A refund is owed and will be sent shortly.");
    closed @3 :Closed;
  }
}
