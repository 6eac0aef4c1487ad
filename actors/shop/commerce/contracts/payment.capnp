# The payment of an order, or a charge without one. Sagas drive it and tell it what the processor answered.
#
#   REQUESTED ──authorize──▶ AUTHORIZED ──capture──▶ CAPTURED ──refund, all──▶ REFUNDED
#     │  │ decline,             │ voidAuthorization,   │  ▲ refund, part
#     │  │ 5th failed attempt   │                      └──┘
#     │  └─▶ DECLINED           ▼
#     ├─ voidAuthorization ──▶ VOIDED
#     └─ expiresAt ──────────▶ TIMED OUT
#
# While it is REQUESTED it may wait for the customer, who reads `redirectUrl` or `transfer`.
@0xb1e7c0a1d5f05005;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Means = import "/actors/shop/commerce/contracts/means.capnp".Means;
using BankAccount = import "/actors/shop/commerce/contracts/means.capnp".BankAccount;
using Parties = import "/actors/shop/commerce/contracts/address.capnp".Parties;

$Cxx.namespace("bv::commerce::payment::wire");
$Bv.aggregate(name = "payment", domain = "ecommerce");

enum Status {
  unrequested @0;  # never seen from outside
  requested @1;
  authorized @2;
  captured @3;
  refunded @4;
  declined @5;
  voided @6;
  timedOut @7;
}

struct Transfer $Bv.doc("A payment by bank transfer. Amounts are in minor units of the payment's currency.") {
  account @0 :BankAccount $Bv.doc("Where the customer sends the money.");
  reference @1 :Text $Bv.doc("What the customer writes on the transfer: the order number.");
  receivedAt @2 :Int64 $Bv.instant $Bv.doc("When staff recorded the receipt.");
  toRepayMinor @3 :Int64 $Bv.doc("What staff have yet to transfer back to the customer.");
  repaidMinor @4 :Int64 $Bv.doc("What staff have transferred back.");
}

# Whether a refund has reached the customer. The order and the reports count it in every status.
#
#   OWED ──▶ PENDING ──▶ PAID ──▶ FAILED ──retryRefund──▶ OWED
#     └─────────┴───────────────────┘ ├──settleRefund──▶ PAID BY HAND
#                                     └──lost dispute──▶ CHARGED BACK
enum RefundStatus {
  booked @0;       # not tracked: a chargeback, a refund without a provider, or one from an earlier release
  owed @1;         # the provider has not responded yet
  pending @2;
  paid @3;
  failed @4;
  paidByHand @5;
  chargedBack @6;  # the customer received the amount through a dispute
}

struct Refund {
  id @0 :Text;
  amount @1 :Money $Bv.doc("Negative for a chargeback that was won back.");
  at @2 :Int64 $Bv.instant;
  status @3 :RefundStatus;
  attempt @4 :UInt32 $Bv.doc("Counted from 0. The provider pays each attempt at most once.");
  providerId @5 :Text $Bv.doc("The provider's ID for the refund, if known.");
  failure @6 :Text $Bv.doc("Why the last attempt failed.");
  checkedAt @7 :Int64 $Bv.instant $Bv.doc("When the status last changed or was checked; absent until then.");
}

# Money that the ledger has sent back to the customer's wallet.
struct Repayment {
  transferId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  minor @1 :Int64 $Bv.min(1);
}

struct Dispute {
  id @0 :Text $Bv.entityId $Bv.maxLength(100);
  blocksRefunds @1 :Bool $Bv.doc("A chargeback is open.");
  lostMinor @2 :Int64 $Bv.min(0) $Bv.max(1000000000000000) $Bv.doc("What the provider withdrew and did not return. It can exceed the remaining amount.");
}

struct State $Bv.doc("The current state of the payment.")
    $Bv.route(method = "GET", path = "/api/payments/{id}") $Bv.scope("payment:read")
    $Bv.grants(role = "guest", scopes = ["payment:read"])
    $Bv.grants(role = "customer", scopes = ["payment:read"])
    $Bv.grants(role = "staff", scopes = ["payment:read:any", "payment:refund:any"]) {
  id @0 :Text;
  orderId @1 :Text $Bv.refers("order") $Bv.doc("Empty for a charge.");
  customer @2 :Text $Bv.owner;
  amount @3 :Money $Bv.optional;
  status @4 :Status;
  authorizationCode @5 :Text;
  reason @6 :Text $Bv.personal $Bv.doc("Why it was declined or voided; empty otherwise.");
  failedAttempts @7 :UInt32 $Bv.doc("Number of attempts in which the processor was unreachable or did not respond.");
  refunded @8 :Money $Bv.optional $Bv.doc("Sum of the refunds; absent if there are none.");
  refunds @9 :List(Refund) $Bv.key("id") $Bv.maxLength(100);
  requestedAt @10 :Int64 $Bv.instant;
  updatedAt @11 :Int64 $Bv.instant;
  expiresAt @12 :Int64 $Bv.instant $Bv.doc("The payment times out unless it is authorized by then.");
  means @13 :Means $Bv.optional $Bv.doc("Payment method; absent for a card.");
  declineCause @14 :Text $Bv.doc("The provider's explanation of a decline.");
  redirectUrl @15 :Text $Bv.doc("The provider's payment page, while the payment waits for the customer there.");
  payBy @16 :Int64 $Bv.instant $Bv.doc("Until when the customer can pay on the page or by bank transfer.");
  transfer @17 :Transfer $Bv.optional;
  disputes @18 :List(Dispute) $Bv.key("id") $Bv.maxLength(100);
  reference @19 :Text $Bv.doc("What a charge without an order is for.");
  repayments @20 :List(Repayment) $Bv.internal;
}

struct Request {
  orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  customer @1 :Text $Bv.minLength(1) $Bv.maxLength(128);
  amount @2 :Money;
  means @3 :Means $Bv.optional;
}
struct Charge {
  amount @0 :Money $Bv.example("{\"minor\": 2500, \"currency\": \"USD\"}");
  payWith @1 :Means $Bv.optional $Bv.doc("A card token or the caller's wallet.");
  reference @2 :Text $Bv.optional $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"contract 2027-17\"") $Bv.doc("What the charge is for. It is not encrypted, so keep personal data out of it.");
}
struct Authorize { authorizationCode @0 :Text $Bv.minLength(1) $Bv.maxLength(100); }
struct Decline { reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200); }
struct DeclineWithCause {
  reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200);
  cause @1 :Text $Bv.maxLength(200);
}
struct AwaitCustomer {
  payBy @0 :Int64 $Bv.instant;
  redirectUrl @1 :Text $Bv.maxLength(2048);
  account @2 :BankAccount $Bv.optional;
  reference @3 :Text $Bv.maxLength(100);
  contact @4 :Parties $Bv.optional;
}
struct ReceiveTransfer {
  amount @0 :Money $Bv.doc("The amount on the bank statement.") $Bv.example("{\"minor\": 2500, \"currency\": \"USD\"}");
}
struct RepayTransfer {
  amount @0 :Money $Bv.doc("The amount that staff transferred to the customer.") $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
}
struct SkipProvider {}
struct RecordFailedAttempt { reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200); }
struct Capture {}
struct VoidAuthorization { reason @0 :Text $Bv.maxLength(200); }
struct MakeRefund {
  refundId @0 :Text $Bv.generated $Bv.minLength(1) $Bv.maxLength(128);
  amount @1 :Money $Bv.optional $Bv.ifAbsent("the remaining amount") $Bv.doc("Defaults to the remaining amount.") $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  reason @2 :Text $Bv.personal $Bv.maxLength(200) $Bv.optional;
}
struct Reverse { refundId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); reason @1 :Text $Bv.personal $Bv.maxLength(200); }
struct Expire {}
struct ChargeBack { disputeId @0 :Text $Bv.entityId $Bv.maxLength(100); amount @1 :Money; }
struct ReportRefund {
  refundId @0 :Text $Bv.maxLength(128) $Bv.doc("Empty for a reversal, and for a refund that was made at the provider.");
  attempt @1 :UInt32;
  reversal @2 :Bool;
  providerId @3 :Text $Bv.maxLength(100);
  amount @4 :Money;
  status @5 :RefundStatus $Bv.doc("pending, paid or failed.");
  failure @6 :Text $Bv.maxLength(200);
}
struct ReverseUnpaid {
  refundId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  reason @1 :Text $Bv.personal $Bv.maxLength(200);
  providerId @2 :Text $Bv.maxLength(100);
  status @3 :RefundStatus $Bv.doc("pending or failed.");
  failure @4 :Text $Bv.maxLength(200);
}
struct RetryRefund { refundId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"r-1\""); }
struct SettleRefund { refundId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"r-1\""); }
struct CheckRefunds {}
struct RecordDispute { dispute @0 :Dispute; }
struct RequestAndAuthorize { request @0 :Request; authorization @1 :Authorize; }
struct RequestAndClose {
  request @0 :Request;
  reason @1 :Text $Bv.minLength(1) $Bv.maxLength(200);
  declineCause @2 :Text $Bv.maxLength(200) $Bv.doc("The provider's explanation of a decline. If empty, the payment is voided.");
}

const notATransfer :Bv.Rejection = (code = "not_a_transfer", why = "The payment is not a bank transfer.");
const transferYours :Bv.Rejection = (code = "transfer_yours", why = "Nobody can record the bank transfers of their own order.");
const transferAmountDiffers :Bv.Rejection = (code = "transfer_amount_differs", why = "The amount is not the one that is due.");
const paymentMethodUnavailable :Bv.Rejection = (code = "payment_method_unavailable", why = "The payment method cannot be used for this payment.");
const idReserved :Bv.Rejection = (code = "id_reserved", why = "The ID of a charge begins with `charge@`.");
const orderBelowMinimum :Bv.Rejection = (code = "order_below_minimum", why = "The amount is below the shop's minimum.");
const orderAboveMaximum :Bv.Rejection = (code = "order_above_maximum", why = "The amount exceeds the shop's maximum.");
const currencyUnknown :Bv.Rejection = (code = "currency_unknown", why = "There is no such currency.");
const paymentExists :Bv.Rejection = (code = "payment_exists", why = "A payment with this ID belongs to another order.");
const paymentTransition :Bv.Rejection = (code = "payment_transition", why = "The payment's status does not allow this command.");
const amountNotPositive :Bv.Rejection = (code = "amount_not_positive", why = "The amount must be positive.");
const paymentUnknown :Bv.Rejection = (code = "payment_unknown", why = "There is no such payment.");
const paymentTimedOut :Bv.Rejection = (code = "payment_timed_out", why = "The payment has expired.");
const paymentYours :Bv.Rejection = (code = "payment_yours", why = "Nobody can refund their own payment.");
const paymentDisputed :Bv.Rejection = (code = "payment_disputed", why = "A chargeback of the payment is open.");
const refundUnknown :Bv.Rejection = (code = "refund_unknown", why = "The payment has no such refund.");
const refundNotFailed :Bv.Rejection = (code = "refund_not_failed", why = "The refund has not failed.");
const orderCancellable :Bv.Rejection = (code = "order_cancellable", why = "Cancelling the order would pay the refund a second time.");
const tooManyDisputes :Bv.Rejection = (code = "too_many_disputes", why = "The payment has the maximum number of disputes.");
const refundAboveCaptured :Bv.Rejection = (code = "refund_above_captured", why = "The refund exceeds the remaining captured amount.");
const refundConflict :Bv.Rejection = (code = "refund_conflict", why = "Another refund already has this ID.");
const refundIdReserved :Bv.Rejection = (code = "refund_id_reserved", why = "This refund ID is reserved for orders and disputes.");
const tooManyRefunds :Bv.Rejection = (code = "too_many_refunds", why = "The payment has the maximum number of refunds.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The amounts are in different currencies.");

struct Command {
  union {
    request @0 :Request $Bv.internal
        $Bv.doc("Requests payment for an order. Idempotent.")
        $Bv.rejects([.paymentExists, .paymentTransition, .amountNotPositive]);
    authorize @1 :Authorize $Bv.internal
        $Bv.doc("Records the processor's authorization. Repeating the same code has no effect.")
        $Bv.rejects([.paymentUnknown, .paymentTransition, .paymentTimedOut]);
    decline @2 :Decline $Bv.internal
        $Bv.doc("Records that the processor declined the payment. No effect if it is already declined.")
        $Bv.rejects([.paymentUnknown, .paymentTransition]);
    recordFailedAttempt @3 :RecordFailedAttempt $Bv.internal
        $Bv.doc("Records that the processor did not respond. The fifth failure declines the payment.")
        $Bv.rejects([.paymentUnknown, .paymentTransition]);
    capture @4 :Capture $Bv.internal
        $Bv.doc("Captures the authorized amount. No effect if it is already captured.")
        $Bv.rejects([.paymentUnknown, .paymentTransition]);
    voidAuthorization @5 :VoidAuthorization $Bv.internal
        $Bv.doc("Voids the authorization, or blocks a payment that has not been requested yet. No effect if the funds are no longer held.")
        $Bv.rejects([.paymentTransition]);
    makeRefund @6 :MakeRefund $Bv.scope("payment:refund")
        $Bv.doc("Refunds all or part of the captured amount. Idempotent. The order is updated, and does not ship if fully refunded.")
        $Bv.rejects([.paymentUnknown, .paymentTransition, .paymentYours, .amountNotPositive, .refundAboveCaptured, .refundConflict,
                     .refundIdReserved, .tooManyRefunds, .currencyMixed, .paymentDisputed])
        $Bv.route(method = "POST", path = "/api/payments/{id}/refunds", success = 201);
    reverse @7 :Reverse $Bv.internal
        $Bv.doc("Reverses the payment at any stage: voids it, or refunds the remaining amount. No effect once no funds are held.")
        $Bv.rejects([.tooManyRefunds]);
    expire @8 :Expire $Bv.internal $Bv.timer $Bv.doc("Sent by the payment's timer. No effect once the payment is authorized or closed.");
    chargeBack @9 :ChargeBack $Bv.internal
        $Bv.doc("Records a chargeback after a lost dispute. It counts as a refund of at most the remaining amount, without a payout.")
        $Bv.rejects([.paymentUnknown, .paymentTransition, .amountNotPositive, .tooManyRefunds, .currencyMixed]);
    declineWithCause @10 :DeclineWithCause $Bv.internal
        $Bv.doc("As decline, and keeps the provider's explanation.")
        $Bv.rejects([.paymentUnknown, .paymentTransition]);
    awaitCustomer @11 :AwaitCustomer $Bv.internal
        $Bv.doc("Records where and until when the customer can pay. No effect if that is already known.")
        $Bv.rejects([.paymentUnknown, .paymentTransition]);
    receiveTransfer @12 :ReceiveTransfer $Bv.scope("payment:refund")
        $Bv.doc("Records that the customer's bank transfer arrived. If the order was cancelled, the amount is to be repaid. Idempotent.")
        $Bv.rejects([.paymentUnknown, .notATransfer, .transferYours, .transferAmountDiffers])
        $Bv.route(method = "POST", path = "/api/payments/{id}/transfer-receipt");
    repayTransfer @13 :RepayTransfer $Bv.scope("payment:refund")
        $Bv.doc("Records that staff transferred all or part of `transfer.toRepayMinor` back to the customer.")
        $Bv.rejects([.paymentUnknown, .notATransfer, .transferYours, .transferAmountDiffers])
        $Bv.route(method = "POST", path = "/api/payments/{id}/transfer-repayments");
    skipProvider @14 :SkipProvider $Bv.internal
        $Bv.doc("Has no effect. Sagas send it in place of a provider call for bank transfers and free orders.");
    reportRefund @15 :ReportRefund $Bv.internal
        $Bv.doc("Records what the provider reports about a refund. Repeated and outdated reports have no effect.")
        $Bv.rejects([.tooManyRefunds, .currencyMixed]);
    reverseUnpaid @16 :ReverseUnpaid $Bv.internal
        $Bv.doc("As reverse, for a refund that is pending or has failed at the provider.")
        $Bv.rejects([.tooManyRefunds]);
    retryRefund @17 :RetryRefund $Bv.scope("payment:refund")
        $Bv.doc("Asks the provider to pay a failed refund again.")
        $Bv.rejects([.paymentYours, .refundUnknown, .refundNotFailed, .paymentDisputed])
        $Bv.route(method = "POST", path = "/api/payments/{id}/refunds/{refundId}/retry", success = 202, location = "/api/payments/{id}");
    settleRefund @18 :SettleRefund $Bv.scope("payment:refund")
        $Bv.doc("Records that staff paid a failed refund in another way, such as by bank transfer.")
        $Bv.rejects([.paymentYours, .refundUnknown, .refundNotFailed, .paymentDisputed, .orderCancellable])
        $Bv.route(method = "POST", path = "/api/payments/{id}/refunds/{refundId}/settle");
    checkRefunds @19 :CheckRefunds $Bv.internal $Bv.timer $Bv.doc("Sent by the payment's timer while a refund is pending.");
    recordDispute @20 :RecordDispute $Bv.internal
        $Bv.doc("Records the state of a dispute, and books the change of its loss as a refund without a payout.")
        $Bv.rejects([.paymentUnknown, .paymentTransition, .tooManyRefunds, .tooManyDisputes]);
    requestAndAuthorize @21 :RequestAndAuthorize $Bv.internal
        $Bv.doc("Combines request and authorize.")
        $Bv.rejects([.paymentExists, .paymentTransition, .paymentTimedOut, .amountNotPositive]);
    requestAndClose @22 :RequestAndClose $Bv.internal
        $Bv.doc("Combines request with declineWithCause or voidAuthorization. No effect if the request is rejected.")
        $Bv.rejects([.paymentTransition]);
    charge @23 :Charge $Bv.scope("order:write")
        $Bv.doc("Charges the caller an amount without an order. A retry with the same Idempotency-Key charges nothing more.")
        $Bv.rejects([.paymentExists, .idReserved, .paymentMethodUnavailable, .amountNotPositive, .currencyUnknown, .orderBelowMinimum, .orderAboveMaximum])
        $Bv.route(method = "POST", path = "/api/payments/charge", entity = generated, prefix = "charge@", success = 202, location = "/api/payments/{id}", saga = "commerce.charge-{id}");
    recordRepayment @24 :Repayment $Bv.internal $Bv.doc("Records that the ledger sent money back to the wallet, which pays pending refunds. Idempotent.");
  }
}

struct Requested {
  id @0 :Text;
  orderId @1 :Text;
  customer @2 :Text;
  amount @3 :Money;
  at @4 :Int64 $Bv.instant;
  expiresAt @5 :Int64 $Bv.instant $Bv.doc("Absent in old events, where it is 30 minutes after the request.");
  means @6 :Means $Bv.optional;
}
struct Authorized { authorizationCode @0 :Text; at @1 :Int64 $Bv.instant; }
struct Declined { reason @0 :Text; at @1 :Int64 $Bv.instant; cause @2 :Text; }
struct CustomerAwaited {
  payBy @0 :Int64 $Bv.instant;
  redirectUrl @1 :Text $Bv.secret;
  account @2 :BankAccount $Bv.optional;
  reference @3 :Text;
  at @4 :Int64 $Bv.instant;
  contact @5 :Parties $Bv.optional $Bv.doc("For the e-mail with the bank details: the order's e-mail address, language and seller.");
}
struct TransferReceived { amount @0 :Money; by @1 :Text; at @2 :Int64 $Bv.instant; }
struct TransferRepaid { amount @0 :Money; by @1 :Text; at @2 :Int64 $Bv.instant; }
struct AttemptFailed { reason @0 :Text; attempt @1 :UInt32 $Bv.doc("Counted from 1."); at @2 :Int64 $Bv.instant; }
struct Captured { amount @0 :Money; at @1 :Int64 $Bv.instant; }
struct Voided { id @0 :Text; reason @1 :Text $Bv.personal; at @2 :Int64 $Bv.instant; }
struct RefundMade {
  refundId @0 :Text;
  amount @1 :Money;
  left @2 :Money $Bv.doc("The remaining captured amount after this refund.");
  reason @3 :Text $Bv.personal;
  at @4 :Int64 $Bv.instant;
  status @5 :RefundStatus;
}
struct RefundUpdated {
  refund @0 :Refund;
  previous @1 :RefundStatus;
  correctionMinor @2 :Int64 $Bv.doc("What the provider has returned for the payment, minus the sum of its refunds.");
  at @3 :Int64 $Bv.instant;
}
struct DisputeRecorded {
  dispute @0 :Dispute;
  correctionMinor @1 :Int64 $Bv.doc("What the provider has returned for the payment, minus the sum of its refunds.");
  at @2 :Int64 $Bv.instant;
}
struct ChargeStarted { reference @0 :Text; authorizeBy @1 :Int64 $Bv.instant; at @2 :Int64 $Bv.instant; }
struct RepaymentRecorded { repayment @0 :Repayment; at @1 :Int64 $Bv.instant; }
struct TimedOut { at @0 :Int64 $Bv.instant; }

struct Event {
  union {
    requested @0 :Requested;
    authorized @1 :Authorized;
    declined @2 :Declined;
    attemptFailed @3 :AttemptFailed;
    captured @4 :Captured;
    voided @5 :Voided;
    refundMade @6 :RefundMade;
    timedOut @7 :TimedOut;
    customerAwaited @8 :CustomerAwaited;
    transferReceived @9 :TransferReceived;
    transferRepaid @10 :TransferRepaid;
    refundUpdated @11 :RefundUpdated $Bv.doc("A refund changed its status, or a pending one is checked again.");
    disputeRecorded @12 :DisputeRecorded;
    chargeStarted @13 :ChargeStarted $Bv.doc("Starts the saga of a payment without an order.");
    repaymentRecorded @14 :RepaymentRecorded;
  }
}
