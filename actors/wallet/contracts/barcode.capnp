# A barcode that asks for money: a merchant's on the counter, or one that is made for one customer. Its id is a number with a check digit, as on goods (EAN-13 of
# the range for own use), so it can be printed as one. QR codes say more:
#
#   BV1.2012345678905.1250USD.1797552000.9F86D081884C7D659A2F
#       number        amount  until      seal
#
# A Code 128 says the same number and seal in 24 digits. The seal is drawn when the code is made. A node knows every code that it gave out, so one of which a letter was changed is refused.
#
#            claim           complete
#   LIVE ───────────▶ CLAIMED ────────▶ USED        of a code for one payment; others stay LIVE
#     ▲─────release──────┘
@0xb1e7c0a1d5f07401;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::payments::barcode::wire");
$Bv.aggregate(name = "barcode", domain = "payments");

enum Status {
  unmade @0;  # never seen from outside
  live @1;
  claimed @2;
  used @3;
  withdrawn @4;
}

struct State $Bv.doc("The current state of the barcode.") $Bv.route(method = "GET", path = "/api/barcodes/{id}") $Bv.scope("barcode:read")
    $Bv.grants(role = "customer", scopes = ["barcode:read", "barcode:manage"])
    $Bv.grants(role = "merchant", scopes = ["barcode:read", "barcode:manage"]) {
  id @0 :Text;
  account @1 :Text $Bv.doc("The payee's account.");
  owner @2 :Text $Bv.owner;
  amount @3 :Money $Bv.doc("0 if the payer chooses the amount.");
  memo @4 :Text $Bv.personal;
  once @5 :Bool $Bv.doc("The barcode is single-use.");
  expiresAt @6 :Int64 $Bv.instant;
  status @7 :Status;
  code @8 :Text $Bv.doc("The text encoded in the QR code.");
  paymentId @9 :Text $Bv.doc("The payment that claimed a single-use barcode.");
  createdAt @10 :Int64 $Bv.instant;
}

struct Create {
  seal @0 :Text $Bv.generated $Bv.drawn $Bv.minLength(20) $Bv.maxLength(128) $Bv.pattern("[0-9a-f]+");
  account @1 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.doc("The payee's account, which the caller must own.") $Bv.example("\"alice\"");
  amount @2 :Money $Bv.optional $Bv.doc("If absent, the payer chooses the amount.") $Bv.example("{\"minor\": 1250, \"currency\": \"USD\"}");
  once @3 :Bool $Bv.doc("The barcode is single-use.");
  seconds @4 :UInt32 $Bv.max(31536000) $Bv.doc("How long the barcode is valid; 0 for until it is withdrawn.");
  memo @5 :Text $Bv.personal $Bv.maxLength(140) $Bv.optional;
}
struct Withdraw {}
struct Claim { paymentId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }
struct Release { paymentId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }
struct Complete { paymentId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }

const barcodeExists :Bv.Rejection = (code = "barcode_exists", why = "A barcode with this number already exists.");
const barcodeNumberInvalid :Bv.Rejection = (code = "barcode_number_invalid", why = "The ID is not a valid barcode number.");
const accountUnknown :Bv.Rejection = (code = "account_unknown", why = "There is no such account.");
const notOwner :Bv.Rejection = (code = "not_owner", why = "The account or resource belongs to another user.");
const amountNotPositive :Bv.Rejection = (code = "amount_not_positive", why = "The amount must be positive.");
const amountTooLarge :Bv.Rejection = (code = "amount_too_large", why = "The amount exceeds the supported maximum.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The amounts are in different currencies.");
const barcodeUnknown :Bv.Rejection = (code = "barcode_unknown", why = "There is no such barcode.");
const barcodeInUse :Bv.Rejection = (code = "barcode_in_use", why = "A payment with this barcode is in progress.");
const barcodeWithdrawn :Bv.Rejection = (code = "barcode_withdrawn", why = "The barcode was withdrawn.");
const barcodeExpired :Bv.Rejection = (code = "barcode_expired", why = "The barcode has expired.");
const barcodeUsed :Bv.Rejection = (code = "barcode_used", why = "The single-use barcode has already been paid.");

struct Command {
  union {
    create @0 :Create $Bv.scope("barcode:manage") $Bv.route(method = "POST", path = "/api/barcodes", entity = ean13, success = 201, location = "/api/barcodes/{id}")
        $Bv.doc("Creates a barcode.")
        $Bv.rejects([.barcodeExists, .barcodeNumberInvalid, .accountUnknown, .notOwner, .amountNotPositive, .amountTooLarge, .currencyMixed]);
    withdraw @1 :Withdraw $Bv.scope("barcode:manage") $Bv.route(method = "DELETE", path = "/api/barcodes/{id}")
        $Bv.doc("Withdraws the barcode. No effect if it can no longer be paid.")
        $Bv.rejects([.barcodeUnknown, .notOwner, .barcodeInUse]);
    claim @2 :Claim $Bv.internal $Bv.doc("Claims the barcode for a payment.")
        $Bv.rejects([.barcodeUnknown, .barcodeWithdrawn, .barcodeExpired, .barcodeUsed]);
    release @3 :Release $Bv.internal $Bv.doc("Releases the barcode after a failed payment. No effect unless that payment claimed it.");
    complete @4 :Complete $Bv.internal $Bv.doc("Marks the barcode as paid. No effect unless that payment claimed it.");
  }
}

struct Created {
  id @0 :Text;
  account @1 :Text;
  owner @2 :Text;
  amount @3 :Money;
  memo @4 :Text $Bv.personal;
  once @5 :Bool;
  expiresAt @6 :Int64 $Bv.instant;
  code @7 :Text $Bv.internal;
  at @8 :Int64 $Bv.instant;
}
struct Claimed { paymentId @0 :Text; at @1 :Int64 $Bv.instant; }
struct Released { paymentId @0 :Text; at @1 :Int64 $Bv.instant; }
struct Used { paymentId @0 :Text; at @1 :Int64 $Bv.instant; }
struct Gone { at @0 :Int64 $Bv.instant; }

struct Event {
  union {
    created @0 :Created;
    claimed @1 :Claimed;
    released @2 :Released;
    used @3 :Used;
    withdrawn @4 :Gone;
  }
}
