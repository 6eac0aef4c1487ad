# An order, made of a cart by the checkout saga.
#
#   PENDING ──confirm──▶ CONFIRMED ──markPaid──▶ PAID ──ship──▶ SHIPPED ──deliver──▶ DELIVERED
#      │ cancel, expiresAt   │ cancel              │ │ cancel      │                    │
#      └─────────────────────┴─────────────────────┼─┴─▶ CANCELLED │                    │
#                                                  └───────────────┴──recordRefund──────┴──▶ REFUNDED
#
# A customer may cancel until the parcel leaves: a saga gives goods and money back, then sends `cancel`, or
# `declineRequest` if it could not. After that he asks for a refund, and the merchant accepts it, in part or whole,
# or declines it. What is accepted becomes a refund of the payment, and the order learns of every refund of its
# payment, whoever made it: with the last cent it is refunded and does not ship any more.
#
# Goods may leave in several parcels: the order is PAID until the last has left. Until then lines can be cancelled; what
# has left can be returned, for money or in exchange.
@0xb1e7c0a1d5f05003;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Line = import "/actors/shop/commerce/contracts/line.capnp".Line;
using Particulars = import "/actors/shop/commerce/contracts/bill.capnp".Particulars;

$Cxx.namespace("bv::commerce::order::wire");
$Bv.aggregate(name = "order", domain = "ecommerce");

enum Status {
  unplaced @0;   # never seen from outside: an order exists from `placed` on
  pending @1;
  confirmed @2;
  paid @3;
  shipped @4;
  delivered @5;
  cancelled @6;
  refunded @7;
}

enum Request { none @0; cancellation @1; refund @2; }

struct Units {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"MUG-1\"");
  quantity @1 :UInt32 $Bv.min(1) $Bv.max(1000) $Bv.example("1");
}

# What of a refund falls on one line of the bill.
struct RefundPart {
  sku @0 :Text $Bv.doc("Empty for the shipping charge.");
  minor @1 :Int64;
  taxMinor @2 :Int64 $Bv.doc("The tax included in the amount.");
  taxPercent @3 :Text $Bv.doc("Set for a reclaimed part, and for shipping that is taxed at several rates. Otherwise the line's rate applies.");
  reclaimed @4 :Bool $Bv.doc("A discount that the kept goods no longer earn. Negative when it is deducted, positive when it is paid back.");
}

struct Refund {
  id @0 :Text;
  amount @1 :Money;
  at @2 :Int64 $Bv.instant;
  parts @3 :List(RefundPart) $Bv.doc("Absent in old refunds of orders without a bill.");
}

struct Swap $Bv.doc("A part of an exchange. Its replacements stand for its ordered units, and are returned together.") {
  ordered @0 :List(Units) $Bv.key("sku");
  replacements @1 :List(Units) $Bv.key("sku");
  count @2 :UInt32 $Bv.doc("The number of such sets.");
}

# Sets of the swap at `index` of an exchange, which came back.
struct ReturnedSwap { returnId @0 :Text; index @1 :UInt32; sets @2 :Swap; }

# What the merchant has accepted and the payment has not given back yet.
struct Grant {
  refundId @0 :Text;
  amount @1 :Money $Bv.optional $Bv.doc("Defaults to the remaining amount.");
  lines @2 :List(Units) $Bv.key("sku") $Bv.doc("The refunded goods; empty if the refund is not for specific goods.");
  restock @3 :Bool $Bv.doc("The goods were returned.");
  unsent @4 :Bool $Bv.doc("The goods have not been shipped and will not be.");
  shipping @5 :Bool $Bv.doc("The refund includes the shipping charge.");
  withheldMinor @6 :Int64 $Bv.doc("The price paid for the goods minus their refund. Negative if an earlier deduction is paid back.");
  shortfallMinor @7 :Int64 $Bv.doc("The order's shortfall after this refund.");
  replacements @8 :List(ReturnedSwap) $Bv.doc("The refunded replacements from exchanges.");
  reduced @9 :List(Units) $Bv.key("sku") $Bv.doc("The units whose price is reduced. The customer keeps them.");
}

struct Parcel {
  id @0 :Text;
  lines @1 :List(Units) $Bv.key("sku");
  carrier @2 :Text;
  trackingCode @3 :Text;
  returnId @4 :Text $Bv.doc("The exchange that this parcel is for, if any.");
  sentAt @5 :Int64 $Bv.instant;
}

enum ReturnStatus {
  asked @0;
  declined @1;
  received @2;     # and refunded
  exchanging @3;   # received; the other goods are being taken from the shelf
  unavailable @4;  # … and are not there: staff refund instead
  toSend @5;       # … and wait for their parcel
  exchanged @6;
}

struct Comeback $Bv.doc("Goods that a customer returns.") {
  id @0 :Text;
  status @1 :ReturnStatus;
  lines @2 :List(Units) $Bv.key("sku");
  exchangeFor @3 :List(Units) $Bv.key("sku") $Bv.doc("Replacement goods; empty for a refund.");
  reason @4 :Text $Bv.personal;
  answer @5 :Text $Bv.personal $Bv.doc("Why it was declined.");
  askedAt @6 :Int64 $Bv.instant;
  swaps @7 :List(Swap) $Bv.doc("Set once the replacements are taken from stock.");
}

# A personal text of an invoice, encrypted with a key that outlives the customer's.
struct RetainedText { original @0 :Text $Bv.internal; text @1 :Text $Bv.personal $Bv.internal; }

enum UnitsAfterRefund { inferred @0; kept @1; givenUp @2; }

struct State $Bv.doc("The current state of the order.")
    $Bv.route(method = "GET", path = "/api/orders/{id}") $Bv.scope("order:read")
    $Bv.grants(role = "customer", scopes = ["order:read", "order:write"])
    $Bv.grants(role = "staff", scopes = ["order:read:any", "order:write:any", "order:fulfil:any"]) {
  id @0 :Text;
  customer @1 :Text $Bv.owner;
  status @2 :Status;
  lines @3 :List(Line) $Bv.key("sku");
  total @4 :Money;
  paymentId @5 :Text $Bv.refers("payment");
  request @6 :Request $Bv.doc("The customer's pending request.");
  reason @7 :Text $Bv.personal $Bv.doc("Why it was cancelled or refunded; empty otherwise.");
  trackingCode @8 :Text;
  placedAt @9 :Int64 $Bv.instant;
  updatedAt @10 :Int64 $Bv.instant $Bv.doc("When the status last changed.");
  expiresAt @11 :Int64 $Bv.instant $Bv.doc("The order is cancelled if it is still pending at this time.");
  refunds @12 :List(Refund) $Bv.key("id") $Bv.maxLength(200) $Bv.doc("Every refund of its payment. A refund of 0 records goods whose whole price was deducted.");
  refunded @13 :Money $Bv.optional $Bv.doc("Total refunded; absent if there are no refunds.");
  returned @14 :List(Units) $Bv.key("sku") $Bv.doc("Units refunded by line. Refunded units that have not shipped will not be shipped.");
  restocked @15 :List(Units) $Bv.key("sku") $Bv.doc("Units returned to stock.");
  granted @16 :Grant $Bv.optional $Bv.doc("The refund in progress.");
  number @17 :Text $Bv.doc("A 12-digit order number for customers. Orders from earlier releases have none.");
  particulars @18 :Particulars $Bv.optional;
  parcels @19 :List(Parcel) $Bv.key("id") $Bv.maxLength(100) $Bv.doc("Empty if the order was shipped as a whole.");
  toSend @20 :List(Units) $Bv.key("sku") $Bv.doc("Units still to ship after the first parcel.");
  returns @21 :List(Comeback) $Bv.key("id") $Bv.maxLength(50);
  disputes @22 :List(Text) $Bv.doc("Open payment disputes. They block shipping and refunds.");
  invoiced @23 :Bool;
  withheldMinor @24 :Int64 $Bv.doc("Deducted from refunds so far, because the kept goods no longer earn a discount or free shipping.");
  shortfallMinor @25 :Int64 $Bv.doc("The part of that deduction that no refund has covered: the kept goods would cost this much more alone.");
  returnedReplacements @26 :List(ReturnedSwap) $Bv.doc("Replacements from exchanges that were refunded or exchanged again.");
  retainedTexts @27 :List(RetainedText) $Bv.internal;
}

struct Place {
  customer @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  lines @1 :List(Line) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100);
  total @2 :Money;
  paymentId @3 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.doc("ID of the payment that will be requested.");
  number @4 :Text $Bv.maxLength(20);
  particulars @5 :Particulars $Bv.optional;
}

struct Confirm {}
struct MarkPaid {}
struct Ship { trackingCode @0 :Text $Bv.maxLength(100) $Bv.optional $Bv.example("\"1Z999AA10123456784\""); }
struct Deliver {}
struct Cancel { reason @0 :Text $Bv.personal $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"payment_declined\""); }
struct CompleteRefund { amount @0 :Money; reason @1 :Text $Bv.personal $Bv.maxLength(200); }
struct DeclineRequest { reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200); }
struct RequestCancellation { reason @0 :Text $Bv.personal $Bv.maxLength(200) $Bv.optional $Bv.example("\"changed my mind\""); }
struct RequestRefund { reason @0 :Text $Bv.personal $Bv.maxLength(200) $Bv.optional $Bv.example("\"arrived broken\""); }
struct Expire {}
struct AcceptRefund {
  lines @0 :List(Units) $Bv.key("sku") $Bv.maxLength(100) $Bv.optional $Bv.doc("Goods to refund, at the price paid less any discount that the kept goods no longer earn.");
  amount @1 :Money $Bv.optional $Bv.doc("With lines, the amount for those units; see `units`. Without lines, reduces the prices of all goods in proportion.") $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  everything @2 :Bool $Bv.doc("Refunds the remaining amount. One of lines, shipping, amount and everything is required.");
  restock @3 :Bool $Bv.doc("The goods were returned and can be sold again. Unshipped goods are restocked automatically.");
  reason @4 :Text $Bv.personal $Bv.maxLength(200) $Bv.optional $Bv.example("\"arrived broken\"");
  shipping @5 :Bool $Bv.doc("Refunds the shipping charge, alone or with lines. With amount, attributes the amount to it.");
  units @6 :UnitsAfterRefund $Bv.doc("With lines and amount: `kept` reduces their price, and `givenUp` removes them from the order. By default they are kept if the amount is less than a return would refund and they are not restocked.");
}
struct DeclineRefund { reason @0 :Text $Bv.personal $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"worn for a month\""); }
struct TakeBack { lines @0 :List(Units) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100); }
struct RecordRefund {
  refundId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  amount @1 :Money;
  reason @2 :Text $Bv.personal $Bv.maxLength(200);
  left @3 :Money $Bv.doc("The payment's remaining amount after this refund.");
  unpaid @4 :Bool $Bv.doc("The provider has not paid it yet, so the customer is not notified.");
}
struct AnnounceRefund { refundId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }
struct SendParcel {
  lines @0 :List(Units) $Bv.key("sku") $Bv.maxLength(100) $Bv.optional $Bv.ifAbsent("all unshipped units");
  carrier @1 :Text $Bv.maxLength(40) $Bv.optional $Bv.example("\"DHL\"");
  trackingCode @2 :Text $Bv.maxLength(100) $Bv.optional $Bv.example("\"00340434161094042557\"");
  returnId @3 :Text $Bv.maxLength(128) $Bv.optional $Bv.doc("Ships the goods of this exchange instead of lines.");
}
struct CancelLines {
  lines @0 :List(Units) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100);
  reason @1 :Text $Bv.personal $Bv.maxLength(200) $Bv.optional $Bv.example("\"ordered twice\"");
}
struct AskReturn {
  returnId @0 :Text $Bv.generated $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._:~-]+");
  lines @1 :List(Units) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100);
  exchangeFor @2 :List(Units) $Bv.key("sku") $Bv.maxLength(100) $Bv.optional $Bv.doc("Replacement goods with the same catalogue price, instead of a refund.");
  reason @3 :Text $Bv.personal $Bv.maxLength(200) $Bv.optional $Bv.example("\"too small\"");
}
struct ReceiveReturn {
  returnId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"r-1\"");
  lines @1 :List(Units) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100) $Bv.optional $Bv.doc("The units received, if fewer than announced. They are refunded, not exchanged.");
  restock @2 :Bool $Bv.doc("The goods can be sold again.");
  shipping @3 :Bool $Bv.doc("Also refunds the shipping charge. Ignored for an exchange.");
}
struct DeclineReturn {
  returnId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"r-1\"");
  reason @1 :Text $Bv.personal $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"worn\"");
}
struct SettleExchange { returnId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); available @1 :Bool; }
struct RetainTexts { texts @0 :List(RetainedText) $Bv.maxLength(20); }
struct NoteDispute { disputeId @0 :Text $Bv.minLength(1) $Bv.maxLength(255); open @1 :Bool; }

const orderExists :Bv.Rejection = (code = "order_exists", why = "Another order already has this ID.");
const orderTooManyLines :Bv.Rejection = (code = "order_too_many_lines", why = "The order has more lines than the shop allows.");
const itemLimit :Bv.Rejection = (code = "item_limit", why = "The quantity exceeds the shop's limit per item.");
const orderTotalMismatch :Bv.Rejection = (code = "order_total_mismatch", why = "The total is not the sum of the lines.");
const orderBelowMinimum :Bv.Rejection = (code = "order_below_minimum", why = "The order total is below the shop's minimum.");
const orderAboveMaximum :Bv.Rejection = (code = "order_above_maximum", why = "The order total would exceed the shop's maximum.");
const priceOutOfRange :Bv.Rejection = (code = "price_out_of_range", why = "A price is not positive, or exceeds the shop's maximum.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The amounts are in different currencies.");
const orderUnknown :Bv.Rejection = (code = "order_unknown", why = "There is no such order.");
const orderTransition :Bv.Rejection = (code = "order_transition", why = "The order's status does not allow this command.");
const orderRequestPending :Bv.Rejection = (code = "order_request_pending", why = "A cancellation or refund is in progress.");
const orderNotYours :Bv.Rejection = (code = "order_not_yours", why = "Only the order's customer may request this.");
const amountNotPositive :Bv.Rejection = (code = "amount_not_positive", why = "The amount must be positive.");
const refundAboveTotal :Bv.Rejection = (code = "refund_above_total", why = "The refund exceeds the order's remaining amount.");
const orderYours :Bv.Rejection = (code = "order_yours", why = "Customers cannot decide this for their own orders.");
const refundUnclear :Bv.Rejection = (code = "refund_unclear", why = "The refund must specify lines, shipping, an amount, or everything.");
const unitsUnknown :Bv.Rejection = (code = "units_unknown", why = "The order does not contain these units, or no longer does.");
const discountLost :Bv.Rejection = (code = "discount_lost", why = "The remaining units would lose a discount or free shipping that is worth more than the refund.");
const orderDisputed :Bv.Rejection = (code = "order_disputed", why = "The order's payment is disputed.");
const tooManyParts :Bv.Rejection = (code = "too_many_parts", why = "The order has the maximum number of parcels or returns.");
const returnUnknown :Bv.Rejection = (code = "return_unknown", why = "The order has no such return.");
const returnConflict :Bv.Rejection = (code = "return_conflict", why = "Another return has this ID, or the return's status does not allow this command.");
const returnTooLate :Bv.Rejection = (code = "return_too_late", why = "The return period has ended.");
const exchangeUnequal :Bv.Rejection = (code = "exchange_unequal", why = "The replacement goods are not for sale, have a different price or tax rate, or would not have earned the same discount.");

struct Command {
  union {
    place @0 :Place $Bv.internal
        $Bv.doc("Creates the order with status PENDING. Idempotent.")
        $Bv.rejects([.orderExists, .orderTooManyLines, .itemLimit, .orderTotalMismatch, .orderBelowMinimum, .orderAboveMaximum, .priceOutOfRange,
                     .currencyMixed]);
    confirm @1 :Confirm $Bv.internal
        $Bv.doc("Stock is reserved and the payment authorized. No effect if it is already confirmed.")
        $Bv.rejects([.orderUnknown, .orderTransition, .orderRequestPending]);
    markPaid @2 :MarkPaid $Bv.internal
        $Bv.doc("The payment is captured. No effect if it is already paid.")
        $Bv.rejects([.orderUnknown, .orderTransition, .orderRequestPending]);
    ship @3 :Ship $Bv.scope("order:fulfil")
        $Bv.doc("Marks the order as shipped.")
        $Bv.rejects([.orderUnknown, .orderTransition, .orderRequestPending, .orderDisputed])
        $Bv.route(method = "POST", path = "/api/orders/{id}/ship");
    deliver @4 :Deliver $Bv.scope("order:fulfil")
        $Bv.doc("Marks the order as delivered.")
        $Bv.rejects([.orderUnknown, .orderTransition])
        $Bv.route(method = "POST", path = "/api/orders/{id}/deliver");
    cancel @5 :Cancel $Bv.internal
        $Bv.doc("Cancels the order. No effect if it is already cancelled or was never placed.")
        $Bv.rejects([.orderTransition]);
    requestCancellation @6 :RequestCancellation $Bv.scope("order:write")
        $Bv.doc("Requests cancellation before shipping. A saga restocks the goods, refunds the payment and cancels the order. Idempotent.")
        $Bv.rejects([.orderUnknown, .orderNotYours, .orderTransition, .orderRequestPending, .orderDisputed])
        $Bv.route(method = "POST", path = "/api/orders/{id}/cancel", success = 202, location = "/api/orders/{id}");
    requestRefund @7 :RequestRefund $Bv.scope("order:write")
        $Bv.doc("Requests a refund of a paid order. An unshipped order is refunded immediately; otherwise the merchant decides (acceptRefund, declineRefund). Idempotent.")
        $Bv.rejects([.orderUnknown, .orderNotYours, .orderTransition, .orderRequestPending, .refundAboveTotal, .amountNotPositive, .orderDisputed])
        $Bv.route(method = "POST", path = "/api/orders/{id}/refund", success = 202, location = "/api/orders/{id}");
    completeRefund @8 :CompleteRefund $Bv.internal
        $Bv.doc("Marks the order as refunded. No effect if it is already refunded.")
        $Bv.rejects([.orderUnknown, .orderTransition, .amountNotPositive, .refundAboveTotal, .currencyMixed]);
    declineRequest @9 :DeclineRequest $Bv.internal
        $Bv.doc("Records that the customer's request failed; the order continues. No effect if no request is pending.");
    expire @10 :Expire $Bv.internal $Bv.timer $Bv.doc("Sent by the order's timer some time after it was placed; cancels it if it is still pending.");
    acceptRefund @11 :AcceptRefund $Bv.scope("order:fulfil")
        $Bv.doc("Refunds all or part of an order, with or without a request from the customer.")
        $Bv.rejects([.orderUnknown, .orderYours, .orderTransition, .orderRequestPending, .refundUnclear, .unitsUnknown, .amountNotPositive,
                     .refundAboveTotal, .currencyMixed, .orderDisputed])
        $Bv.route(method = "POST", path = "/api/orders/{id}/refund/accept", success = 202, location = "/api/orders/{id}");
    declineRefund @12 :DeclineRefund $Bv.scope("order:fulfil")
        $Bv.doc("Declines the customer's refund request. No effect if no refund was requested.")
        $Bv.rejects([.orderUnknown, .orderYours, .orderRequestPending])
        $Bv.route(method = "POST", path = "/api/orders/{id}/refund/decline", location = "/api/orders/{id}");
    takeBack @13 :TakeBack $Bv.scope("order:fulfil")
        $Bv.doc("Restocks shipped goods that were returned.")
        $Bv.rejects([.orderUnknown, .orderYours, .orderTransition, .unitsUnknown])
        $Bv.route(method = "POST", path = "/api/orders/{id}/returns", location = "/api/orders/{id}");
    recordRefund @14 :RecordRefund $Bv.internal
        $Bv.doc("Records a refund of the order's payment. Idempotent.")
        $Bv.rejects([.orderUnknown]);
    sendParcel @15 :SendParcel $Bv.scope("order:fulfil")
        $Bv.doc("Records a parcel with some or all of the goods. The last parcel marks the order as shipped.")
        $Bv.rejects([.orderUnknown, .orderTransition, .orderRequestPending, .orderDisputed, .unitsUnknown, .tooManyParts, .returnUnknown, .returnConflict])
        $Bv.route(method = "POST", path = "/api/orders/{id}/parcels", success = 201, location = "/api/orders/{id}");
    cancelLines @16 :CancelLines $Bv.scope("order:write")
        $Bv.doc("Cancels, refunds and restocks unshipped units. Cancelling the last units of an order also refunds shipping.")
        $Bv.rejects([.orderUnknown, .orderTransition, .orderRequestPending, .orderDisputed, .unitsUnknown, .discountLost])
        $Bv.route(method = "POST", path = "/api/orders/{id}/cancel-lines", success = 202, location = "/api/orders/{id}");
    askReturn @17 :AskReturn $Bv.scope("order:write")
        $Bv.doc("Requests a return of goods.")
        $Bv.rejects([.orderUnknown, .orderTransition, .unitsUnknown, .tooManyParts, .returnConflict, .returnTooLate, .exchangeUnequal])
        $Bv.route(method = "POST", path = "/api/orders/{id}/return-requests", success = 201, location = "/api/orders/{id}");
    receiveReturn @18 :ReceiveReturn $Bv.scope("order:fulfil")
        $Bv.doc("Records that returned goods arrived, and refunds or exchanges them. Refunds an exchange whose replacement is unavailable.")
        $Bv.rejects([.orderUnknown, .orderYours, .orderRequestPending, .orderDisputed, .unitsUnknown, .returnUnknown, .returnConflict])
        $Bv.route(method = "POST", path = "/api/orders/{id}/return-requests/{returnId}/receive", success = 202, location = "/api/orders/{id}");
    declineReturn @19 :DeclineReturn $Bv.scope("order:fulfil")
        $Bv.doc("Declines a return.")
        $Bv.rejects([.orderUnknown, .orderYours, .returnUnknown, .returnConflict])
        $Bv.route(method = "POST", path = "/api/orders/{id}/return-requests/{returnId}/decline", location = "/api/orders/{id}");
    settleExchange @20 :SettleExchange $Bv.internal $Bv.doc("Records whether the replacement goods were taken from stock. No effect unless the exchange is pending.");
    noteDispute @21 :NoteDispute $Bv.internal $Bv.doc("Records that a payment dispute was opened or closed.") $Bv.rejects([.orderUnknown]);
    announceRefund @22 :AnnounceRefund $Bv.internal $Bv.doc("Notifies the customer that the provider has paid a refund.");
    retainTexts @23 :RetainTexts $Bv.internal $Bv.doc("Keeps the recipient of the invoice before the customer is erased. Idempotent.");
  }
}

struct Placed {
  id @0 :Text;
  customer @1 :Text;
  lines @2 :List(Line) $Bv.key("sku");
  total @3 :Money;
  paymentId @4 :Text;
  at @5 :Int64 $Bv.instant;
  expiresAt @6 :Int64 $Bv.instant $Bv.doc("Absent in old events, where it is 30 minutes after the order was placed.");
  number @7 :Text;
  particulars @8 :Particulars $Bv.optional;
}
struct Confirmed { at @0 :Int64 $Bv.instant; }
struct Paid { at @0 :Int64 $Bv.instant; }
struct Shipped { trackingCode @0 :Text; at @1 :Int64 $Bv.instant; }
struct Delivered { at @0 :Int64 $Bv.instant; }
struct Cancelled { reason @0 :Text $Bv.personal $Bv.doc("The reason given by the saga or the customer, or \"unpaid\"."); at @1 :Int64 $Bv.instant; }
struct CancellationRequested { reason @0 :Text $Bv.personal; by @1 :Text $Bv.doc("The principal that made the request."); at @2 :Int64 $Bv.instant; }
struct RefundRequested { reason @0 :Text $Bv.personal; by @1 :Text $Bv.doc("The principal that made the request."); at @2 :Int64 $Bv.instant; }
struct Refunded { amount @0 :Money; reason @1 :Text $Bv.personal; at @2 :Int64 $Bv.instant; unsent @3 :Bool $Bv.doc("Nothing was shipped, so coupon uses and sale quotas are released."); }
struct RequestDeclined { request @0 :Request; reason @1 :Text $Bv.personal; at @2 :Int64 $Bv.instant; by @3 :Text $Bv.doc("The principal that declined the request; empty if the request failed."); }
struct RefundAccepted { grant @0 :Grant; reason @1 :Text $Bv.personal; by @2 :Text $Bv.doc("The principal that accepted the refund."); at @3 :Int64 $Bv.instant; }
struct RefundRecorded { refundId @0 :Text; amount @1 :Money; reason @2 :Text $Bv.personal; at @3 :Int64 $Bv.instant; left @4 :Money $Bv.doc("The payment's remaining amount after this refund."); parts @5 :List(RefundPart); unpaid @6 :Bool $Bv.doc("The provider had not paid it yet."); }
struct GoodsReturned { id @0 :Text; lines @1 :List(Units) $Bv.key("sku"); at @2 :Int64 $Bv.instant; }
struct ParcelSent { parcel @0 :Parcel; toSend @1 :List(Units) $Bv.key("sku") $Bv.doc("Units still to ship."); }
struct ReturnAsked { asked @0 :Comeback; }
struct ReturnChanged { changed @0 :Comeback $Bv.doc("The updated return."); at @1 :Int64 $Bv.instant; }
struct ExchangeBegun { orderId @0 :Text; changed @1 :Comeback; at @2 :Int64 $Bv.instant; }
struct SettledWithoutMoney { grant @0 :Grant; at @1 :Int64 $Bv.instant; }
struct DisputeNoted { disputeId @0 :Text; open @1 :Bool; at @2 :Int64 $Bv.instant; }
struct TextsRetained { texts @0 :List(RetainedText) $Bv.internal; }
struct InvoiceDue { refundId @0 :Text $Bv.doc("Set for a credit note; empty for an invoice."); at @1 :Int64 $Bv.instant; }

enum Topic {
  paid @0;
  shipped @1;
  delivered @2;
  cancelled @3;
  refunded @4;
  returnAsked @5;
  returnReceived @6;
  returnDeclined @7;
}
struct CustomerDue {
  topic @0 :Topic;
  reference @1 :Text $Bv.doc("ID of the parcel, refund or return; empty if it is about the whole order.");
  at @2 :Int64 $Bv.instant;
}

struct Event {
  union {
    placed @0 :Placed;
    confirmed @1 :Confirmed;
    paid @2 :Paid;
    shipped @3 :Shipped;
    delivered @4 :Delivered;
    cancelled @5 :Cancelled;
    cancellationRequested @6 :CancellationRequested $Bv.doc("Starts the cancel saga.");
    refundRequested @7 :RefundRequested;
    refunded @8 :Refunded;
    requestDeclined @9 :RequestDeclined;
    refundAccepted @10 :RefundAccepted $Bv.doc("Starts the refund saga.");
    refundRecorded @11 :RefundRecorded $Bv.doc("The payment was refunded by this amount.");
    goodsReturned @12 :GoodsReturned $Bv.doc("Starts a saga that restocks these units.");
    parcelSent @13 :ParcelSent;
    returnAsked @14 :ReturnAsked;
    returnChanged @15 :ReturnChanged;
    exchangeBegun @16 :ExchangeBegun $Bv.doc("Starts the exchange saga.");
    settledWithoutMoney @17 :SettledWithoutMoney $Bv.doc("These units were exchanged, or nothing remains to refund for them.");
    disputeNoted @18 :DisputeNoted;
    invoiceDue @19 :InvoiceDue;
    customerDue @20 :CustomerDue $Bv.doc("The customer is due a notification. Emitted only if the checkout specified an e-mail address or a language.");
    textsRetained @21 :TextsRetained $Bv.doc("The customer is being erased, and the invoice keeps its recipient.");
  }
}
