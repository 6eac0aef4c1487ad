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
using Risk = import "/actors/shared/risk/contracts/bv_risk.capnp";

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

struct Withdrawal $Bv.doc("A refund or a dispute of a top-up at the provider.") {
  id @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.doc("The provider's ID.");
  minor @1 :Int64 $Bv.min(0) $Bv.max(1000000000000000) $Bv.doc("What the provider has taken back and not returned.");
  isDispute @2 :Bool;
  open @3 :Bool $Bv.doc("The chargeback is not decided yet.");
  failed @4 :Bool $Bv.doc("The refund failed, which is final.");
  at @5 :Int64 $Bv.instant $Bv.doc("When it was first reported.");
}

struct State $Bv.doc("The current state of the payment.") $Bv.route(method = "GET", path = "/api/payment-intents/{id}") $Bv.scope("wallet:read")
    $Bv.grants(role = "approver", scopes = ["wallet:read:any", "payment:approve:any"]) {
  id @0 :Text;
  purpose @1 :Purpose;
  status @2 :Status;
  from @3 :Text $Bv.ownerOf("account");
  to @4 :Text $Bv.ownerOf("account");
  amount @5 :Money;
  memo @6 :Text $Bv.personal;
  barcode @7 :Text $Bv.doc("The number of the barcode that was paid; empty if there was none.");
  reason @8 :Text $Bv.doc("Why the payment was rejected.");
  refunded @9 :Int64 $Bv.doc("Completed and pending refunds, in minor units.");
  refunds @10 :List(Refund) $Bv.key("id") $Bv.maxLength(100);
  askedAt @11 :Int64 $Bv.instant;
  endedAt @12 :Int64 $Bv.instant;
  approvedBy @13 :Text;
  redirectUrl @14 :Text $Bv.doc("The provider's payment page, while a top-up waits for the customer there.");
  payBy @15 :Int64 $Bv.instant $Bv.doc("Until when the customer can pay on that page.");
  withdrawals @16 :List(Withdrawal) $Bv.key("id") $Bv.maxLength(100);
  reclaimedMinor @17 :Int64 $Bv.doc("What the withdrawals have taken from the wallet.");
}

struct PayBarcode {
  code @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.doc("The text encoded in the barcode.") $Bv.example("\"2012345678903\"");
  amount @1 :Money $Bv.optional $Bv.doc("Required if the barcode has no amount.") $Bv.example("{\"minor\": 1250, \"currency\": \"USD\"}");
}
struct Send {
  to @0 :Text $Bv.entityId $Bv.example("\"bob\"");
  amount @1 :Money $Bv.example("{\"minor\": 250000, \"currency\": \"USD\"}");
  memo @2 :Text $Bv.personal $Bv.maxLength(140) $Bv.optional;
}
struct TopUp {
  amount @0 :Money $Bv.example("{\"minor\": 5000, \"currency\": \"USD\"}");
  hosted @1 :Bool $Bv.doc("The customer pays on the provider's page, at the payment's `redirectUrl`.") $Bv.example("false");
}
struct AwaitCustomer { redirectUrl @0 :Text $Bv.maxLength(2048); }
struct RecordWithdrawal { withdrawal @0 :Withdrawal; }
struct Approve {}
struct Decline { reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"not known to us\""); }
struct MakeRefund {
  refundId @0 :Text $Bv.generated $Bv.minLength(1) $Bv.maxLength(64);
  amount @1 :Money $Bv.optional $Bv.ifAbsent("the remaining amount") $Bv.doc("Defaults to the remaining amount.") $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  reason @2 :Text $Bv.maxLength(140) $Bv.optional;
}
struct Settle {}
struct Refuse { reason @0 :Text $Bv.maxLength(200); }
struct Collect { reference @0 :Text $Bv.maxLength(200); }
struct EndRefund {
  refundId @0 :Text $Bv.minLength(1) $Bv.maxLength(64);
  reason @1 :Text $Bv.maxLength(200) $Bv.doc("Why the refund was rejected; empty if it succeeded.");
}

const barcodeMalformed :Bv.Rejection = (code = "barcode_malformed", why = "This is neither the text of a barcode nor its number.");
const barcodeUnknown :Bv.Rejection = (code = "barcode_unknown", why = "There is no such barcode.");
const barcodeForged :Bv.Rejection = (code = "barcode_forged", why = "The text does not match the barcode with that number.");
const barcodeExpired :Bv.Rejection = (code = "barcode_expired", why = "The barcode has expired.");
const barcodeUsed :Bv.Rejection = (code = "barcode_used", why = "The single-use barcode has already been paid.");
const barcodeWithdrawn :Bv.Rejection = (code = "barcode_withdrawn", why = "The barcode was withdrawn.");
const amountMissing :Bv.Rejection = (code = "amount_missing", why = "Neither the barcode nor the request specifies an amount.");
const amountFixed :Bv.Rejection = (code = "amount_fixed", why = "The barcode specifies a different amount.");
const accountUnknown :Bv.Rejection = (code = "account_unknown", why = "There is no such account.");
const recipientUnknown :Bv.Rejection = (code = "recipient_unknown", why = "No account with this ID can receive money.");
const sameAccount :Bv.Rejection = (code = "same_account", why = "The source and destination accounts are the same.");
const amountNotPositive :Bv.Rejection = (code = "amount_not_positive", why = "The amount must be positive.");
const amountTooLarge :Bv.Rejection = (code = "amount_too_large", why = "The amount exceeds the supported maximum.");
const aboveLimit :Bv.Rejection = (code = "above_limit", why = "The amount exceeds the per-transfer, daily or monthly limit.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The amounts are in different currencies.");
const intentExists :Bv.Rejection = (code = "intent_exists", why = "Another payment already has this ID.");
const intentUnknown :Bv.Rejection = (code = "intent_unknown", why = "There is no such payment.");
const ownPayment :Bv.Rejection = (code = "own_payment", why = "Neither the payer nor the payee may approve the payment.");
const notAwaitingApproval :Bv.Rejection = (code = "not_awaiting_approval", why = "The payment is not awaiting approval.");
const notOwner :Bv.Rejection = (code = "not_owner", why = "The account or resource belongs to another user.");
const notPaid :Bv.Rejection = (code = "not_paid", why = "The payment has not been received, so it cannot be refunded.");
const refundConflict :Bv.Rejection = (code = "refund_conflict", why = "Another refund already has this ID.");
const abovePayment :Bv.Rejection = (code = "above_payment", why = "The refund exceeds the payment's remaining amount.");
const tooManyRefunds :Bv.Rejection = (code = "too_many_refunds", why = "The payment has the maximum number of refunds.");

struct Command {
  union {
    payBarcode @0 :PayBarcode $Bv.scope("wallet:pay") $Bv.route(method = "POST", path = "/api/barcode-payments", entity = generated, success = 202, location = "/api/payment-intents/{id}", saga = "pay-{id}")
        $Bv.doc("Pays a barcode from the caller's wallet.")
        $Bv.rejects([.barcodeMalformed, .barcodeUnknown, .barcodeForged, .barcodeExpired, .barcodeUsed, .barcodeWithdrawn, .amountMissing,
                     .amountFixed, .accountUnknown, .recipientUnknown, .sameAccount, .amountNotPositive, .amountTooLarge, .aboveLimit,
                     .currencyMixed, .intentExists]);
    send @1 :Send $Bv.scope("wallet:pay") $Bv.route(method = "POST", path = "/api/payment-intents", entity = generated, success = 202, location = "/api/payment-intents/{id}", saga = "pay-{id}")
        $Bv.doc("Sends money from the caller's wallet. Large amounts require approval.")
        $Bv.rejects([.accountUnknown, .recipientUnknown, .sameAccount, .amountNotPositive, .amountTooLarge, .aboveLimit, .currencyMixed,
                     .intentExists]);
    topUp @2 :TopUp $Bv.scope("wallet:pay") $Bv.route(method = "POST", path = "/api/top-ups", entity = generated, success = 202, location = "/api/payment-intents/{id}", saga = "top-up-{id}")
        $Bv.doc("Tops up the caller's wallet through the payment processor.")
        $Bv.rejects([.accountUnknown, .amountNotPositive, .amountTooLarge, .currencyMixed, .intentExists]);
    approve @3 :Approve $Bv.scope("payment:approve") $Bv.route(method = "POST", path = "/api/payment-intents/{id}/approval")
        $Bv.doc("Approves a large payment. Neither the payer nor the payee may approve it. No effect if it is already approved.")
        $Bv.rejects([.intentUnknown, .ownPayment, .notAwaitingApproval]);
    decline @4 :Decline $Bv.scope("payment:approve") $Bv.route(method = "POST", path = "/api/payment-intents/{id}/refusal")
        $Bv.doc("Declines a payment that is awaiting approval.")
        $Bv.rejects([.intentUnknown, .notAwaitingApproval]);
    makeRefund @5 :MakeRefund $Bv.scope("merchant:manage") $Bv.route(method = "POST", path = "/api/payment-intents/{id}/refunds", success = 202, location = "/api/payment-intents/{id}")
        $Bv.doc("Refunds all or part of the payment. Only the payee may refund. Idempotent.")
        $Bv.rejects([.intentUnknown, .notOwner, .notPaid, .refundConflict, .abovePayment, .tooManyRefunds, .amountNotPositive, .currencyMixed]);
    settle @6 :Settle $Bv.internal $Bv.doc("Records that the money was sent.")
        $Bv.rejects([.intentUnknown]);
    refuse @7 :Refuse $Bv.internal $Bv.doc("Records that the payment failed.")
        $Bv.rejects([.intentUnknown]);
    collect @8 :Collect $Bv.internal $Bv.doc("Records that a top-up was requested from the processor and awaits confirmation.")
        $Bv.rejects([.intentUnknown]);
    endRefund @9 :EndRefund $Bv.internal $Bv.doc("Records that a refund succeeded or failed.")
        $Bv.rejects([.intentUnknown]);
    awaitCustomer @10 :AwaitCustomer $Bv.internal $Bv.doc("Records the page on which the customer pays a top-up.")
        $Bv.rejects([.intentUnknown]);
    recordWithdrawal @11 :RecordWithdrawal $Bv.internal $Bv.doc("Records the state of a refund or dispute of a top-up. Its change is booked on the wallet.")
        $Bv.rejects([.tooManyRefunds]);
  }
}

struct Asked {
  id @0 :Text;
  purpose @1 :Purpose;
  from @2 :Text;
  to @3 :Text;
  amount @4 :Money;
  memo @5 :Text $Bv.personal;
  barcode @6 :Text;
  needsApproval @7 :Bool;
  at @8 :Int64 $Bv.instant;
  payBy @9 :Int64 $Bv.instant $Bv.doc("Set for a top-up on the provider's page.");
  screening @10 :Risk.Screening $Bv.optional $Bv.internal;
}
struct CustomerAwaited { redirectUrl @0 :Text $Bv.secret; at @1 :Int64 $Bv.instant; }
struct Approved { by @0 :Text; at @1 :Int64 $Bv.instant; }
struct Declined { by @0 :Text; reason @1 :Text; at @2 :Int64 $Bv.instant; }
struct Settled { at @0 :Int64 $Bv.instant; }
struct Refused { reason @0 :Text; at @1 :Int64 $Bv.instant; }
struct Collecting { reference @0 :Text; at @1 :Int64 $Bv.instant; }
struct RefundAsked { refund @0 :Refund; from @1 :Text; to @2 :Text; currency @3 :Text; }
struct RefundEnded { refundId @0 :Text; reason @1 :Text; at @2 :Int64 $Bv.instant; }
struct WithdrawalRecorded {
  withdrawal @0 :Withdrawal;
  reclaimed @1 :Money $Bv.doc("What leaves the wallet for this change. Negative if it returns.");
  wallet @2 :Text;
  transferId @3 :Text;
  at @4 :Int64 $Bv.instant;
}
struct RiskAssessed { assessment @0 :Risk.Assessment $Bv.internal; at @1 :Int64 $Bv.instant; }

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
    customerAwaited @8 :CustomerAwaited;
    riskAssessed @9 :RiskAssessed $Bv.doc("Emitted only while fraud scoring is on.");
    withdrawalRecorded @10 :WithdrawalRecorded;
  }
}
