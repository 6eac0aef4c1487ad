# Somebody's wish to move money that takes more than one step: paying a barcode, sending much, topping up a wallet. What is asked for is journaled first, and a
# saga does it. Money that goes from wallet to wallet without any of this is a transfer of the account itself.
#
#             no approval needed
#   ASKED ─────────────────────────▶ UNDER_WAY ───▶ PAID ──refund──▶ (in part or whole)
#     └─▶ AWAITING_APPROVAL ─approve─▶ │
#                  └────decline──────▶ REFUSED ◀──┘
@0xb1e7c0a1d5f07501;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::payments::intent::wire");
$Bv.aggregate(name = "intent", domain = "payments");

enum Purpose {
  none @0;
  barcode @1;
  gift @2;    # to somebody whom the payer names
  topUp @3;
}
enum Status {
  unasked @0;  # never seen from outside
  awaitingApproval @1;
  underWay @2;
  paid @3;
  refused @4;
}
enum RefundStatus {
  underWay @0;
  done @1;
  refused @2;
}

struct Refund {
  id @0 :Text;
  minor @1 :Int64;
  status @2 :RefundStatus;
  reason @3 :Text;
  at @4 :Int64 $Bv.instant;
}

struct State $Bv.doc("The payment as it stands.") $Bv.route(method = "GET", path = "/api/payment-intents/{id}") $Bv.scope("wallet:read")
    $Bv.grants(role = "approver", scopes = ["wallet:read:any", "payment:approve:any"]) {
  id @0 :Text;
  purpose @1 :Purpose;
  status @2 :Status;
  from @3 :Text $Bv.ownerOf("account");
  to @4 :Text $Bv.ownerOf("account");
  amount @5 :Money;
  memo @6 :Text;
  barcode @7 :Text $Bv.doc("The number of the barcode that was paid; empty if there was none.");
  reason @8 :Text $Bv.doc("Why it was refused.");
  refunded @9 :Int64 $Bv.doc("Given back, or on its way back, in minor units.");
  refunds @10 :List(Refund) $Bv.key("id") $Bv.maxLength(100);
  askedAt @11 :Int64 $Bv.instant;
  endedAt @12 :Int64 $Bv.instant;
  approvedBy @13 :Text;
}

struct PayBarcode {
  code @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.doc("What the barcode says.") $Bv.example("\"2012345678903\"");
  amount @1 :Money $Bv.optional $Bv.doc("If the barcode does not say how much.") $Bv.example("{\"minor\": 1250, \"currency\": \"USD\"}");
}
struct Send {
  to @0 :Text $Bv.entityId $Bv.example("\"bob\"");
  amount @1 :Money $Bv.example("{\"minor\": 250000, \"currency\": \"USD\"}");
  memo @2 :Text $Bv.maxLength(140) $Bv.optional;
}
struct TopUp { amount @0 :Money $Bv.example("{\"minor\": 5000, \"currency\": \"USD\"}"); }
struct Approve {}
struct Decline { reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"not known to us\""); }
struct MakeRefund {
  refundId @0 :Text $Bv.generated $Bv.minLength(1) $Bv.maxLength(64);
  amount @1 :Money $Bv.optional $Bv.ifAbsent("all that is left") $Bv.doc("All that is left if absent.") $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  reason @2 :Text $Bv.maxLength(140) $Bv.optional;
}
struct Settle {}
struct Refuse { reason @0 :Text $Bv.maxLength(200); }
struct Collect { reference @0 :Text $Bv.maxLength(200); }
struct EndRefund {
  refundId @0 :Text $Bv.minLength(1) $Bv.maxLength(64);
  reason @1 :Text $Bv.maxLength(200) $Bv.doc("Why it was refused; empty: it was made.");
}

const barcodeMalformed :Bv.Rejection = (code = "barcode_malformed", why = "This is neither the text of a barcode nor its number.");
const barcodeUnknown :Bv.Rejection = (code = "barcode_unknown", why = "There is no such barcode.");
const barcodeForged :Bv.Rejection = (code = "barcode_forged", why = "This is not what the barcode of that number says.");
const barcodeExpired :Bv.Rejection = (code = "barcode_expired", why = "The barcode's time is over.");
const barcodeUsed :Bv.Rejection = (code = "barcode_used", why = "The barcode was for one payment, and somebody has made it.");
const barcodeWithdrawn :Bv.Rejection = (code = "barcode_withdrawn", why = "The barcode was withdrawn.");
const amountMissing :Bv.Rejection = (code = "amount_missing", why = "The barcode does not say how much, and neither does the payer.");
const amountFixed :Bv.Rejection = (code = "amount_fixed", why = "The barcode asks for another amount.");
const accountUnknown :Bv.Rejection = (code = "account_unknown", why = "There is no such account.");
const recipientUnknown :Bv.Rejection = (code = "recipient_unknown", why = "There is no account of this id that money can be sent to.");
const sameAccount :Bv.Rejection = (code = "same_account", why = "The money is there already.");
const amountNotPositive :Bv.Rejection = (code = "amount_not_positive", why = "The amount is not above 0.");
const amountTooLarge :Bv.Rejection = (code = "amount_too_large", why = "The amount is more than can be moved or counted.");
const aboveLimit :Bv.Rejection = (code = "above_limit", why = "It is more than may be sent at a time, in a day or in a month.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The amounts are of different currencies.");
const intentExists :Bv.Rejection = (code = "intent_exists", why = "There is another payment of this id.");
const intentUnknown :Bv.Rejection = (code = "intent_unknown", why = "There is no such payment.");
const ownPayment :Bv.Rejection = (code = "own_payment", why = "Who pays or is paid does not approve of it.");
const notAwaitingApproval :Bv.Rejection = (code = "not_awaiting_approval", why = "The payment waits for nobody's approval.");
const notOwner :Bv.Rejection = (code = "not_owner", why = "It is somebody else's.");
const notPaid :Bv.Rejection = (code = "not_paid", why = "No money of it has arrived that could go back.");
const refundConflict :Bv.Rejection = (code = "refund_conflict", why = "There is another refund of this id.");
const abovePayment :Bv.Rejection = (code = "above_payment", why = "It is more than is left to give back.");
const tooManyRefunds :Bv.Rejection = (code = "too_many_refunds", why = "The payment has as many refunds as it may.");

struct Command {
  union {
    payBarcode @0 :PayBarcode $Bv.scope("wallet:pay") $Bv.route(method = "POST", path = "/api/barcode-payments", entity = generated, success = 202, location = "/api/payment-intents/{id}", saga = "pay-{id}")
        $Bv.doc("Pays what a barcode asks for out of the caller's wallet.")
        $Bv.rejects([.barcodeMalformed, .barcodeUnknown, .barcodeForged, .barcodeExpired, .barcodeUsed, .barcodeWithdrawn, .amountMissing,
                     .amountFixed, .accountUnknown, .recipientUnknown, .sameAccount, .amountNotPositive, .amountTooLarge, .aboveLimit,
                     .currencyMixed, .intentExists]);
    send @1 :Send $Bv.scope("wallet:pay") $Bv.route(method = "POST", path = "/api/payment-intents", entity = generated, success = 202, location = "/api/payment-intents/{id}", saga = "pay-{id}")
        $Bv.doc("Sends money from the caller's wallet; much of it only when somebody has approved.")
        $Bv.rejects([.accountUnknown, .recipientUnknown, .sameAccount, .amountNotPositive, .amountTooLarge, .aboveLimit, .currencyMixed,
                     .intentExists]);
    topUp @2 :TopUp $Bv.scope("wallet:pay") $Bv.route(method = "POST", path = "/api/top-ups", entity = generated, success = 202, location = "/api/payment-intents/{id}", saga = "top-up-{id}")
        $Bv.doc("Puts money into the caller's wallet by way of the payment processor.")
        $Bv.rejects([.accountUnknown, .amountNotPositive, .amountTooLarge, .currencyMixed, .intentExists]);
    approve @3 :Approve $Bv.scope("payment:approve") $Bv.route(method = "POST", path = "/api/payment-intents/{id}/approval")
        $Bv.doc("Lets a large payment go on. Neither who pays nor who is paid approves of it. Accepted without effect if it was approved.")
        $Bv.rejects([.intentUnknown, .ownPayment, .notAwaitingApproval]);
    decline @4 :Decline $Bv.scope("payment:approve") $Bv.route(method = "POST", path = "/api/payment-intents/{id}/refusal")
        $Bv.doc("Does not let it go on.")
        $Bv.rejects([.intentUnknown, .notAwaitingApproval]);
    makeRefund @5 :MakeRefund $Bv.scope("merchant:manage") $Bv.route(method = "POST", path = "/api/payment-intents/{id}/refunds", success = 202, location = "/api/payment-intents/{id}")
        $Bv.doc("Gives money back, a part or all of it. Only who was paid can. The same refund again is accepted without effect.")
        $Bv.rejects([.intentUnknown, .notOwner, .notPaid, .refundConflict, .abovePayment, .tooManyRefunds, .amountNotPositive, .currencyMixed]);
    settle @6 :Settle $Bv.internal $Bv.doc("The money has left.")
        $Bv.rejects([.intentUnknown]);
    refuse @7 :Refuse $Bv.internal $Bv.doc("It can't be done.")
        $Bv.rejects([.intentUnknown]);
    collect @8 :Collect $Bv.internal $Bv.doc("The processor has been asked for the money of a top-up, and will confirm it.")
        $Bv.rejects([.intentUnknown]);
    endRefund @9 :EndRefund $Bv.internal $Bv.doc("A refund was made, or can't be.")
        $Bv.rejects([.intentUnknown]);
  }
}

struct Asked {
  id @0 :Text;
  purpose @1 :Purpose;
  from @2 :Text;
  to @3 :Text;
  amount @4 :Money;
  memo @5 :Text;
  barcode @6 :Text;
  needsApproval @7 :Bool;
  at @8 :Int64 $Bv.instant;
}
struct Approved { by @0 :Text; at @1 :Int64 $Bv.instant; }
struct Declined { by @0 :Text; reason @1 :Text; at @2 :Int64 $Bv.instant; }
struct Settled { at @0 :Int64 $Bv.instant; }
struct Refused { reason @0 :Text; at @1 :Int64 $Bv.instant; }
struct Collecting { reference @0 :Text; at @1 :Int64 $Bv.instant; }
struct RefundAsked { refund @0 :Refund; from @1 :Text; to @2 :Text; currency @3 :Text; }
struct RefundEnded { refundId @0 :Text; reason @1 :Text; at @2 :Int64 $Bv.instant; }

struct Event {
  union {
    asked @0 :Asked;
    approved @1 :Approved;
    declined @2 :Declined;
    settled @3 :Settled;
    refused @4 :Refused;
    collecting @5 :Collecting;
    refundAsked @6 :RefundAsked;
    refundEnded @7 :RefundEnded;
  }
}
