# An order, made of a cart by the checkout saga.
#
#   PENDING ──confirm──▶ CONFIRMED ──markPaid──▶ PAID ──ship──▶ SHIPPED ──deliver──▶ DELIVERED
#      │ cancel, 30 min      │ cancel, 30 min      │ │ cancel      │                    │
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

enum Request {
  none @0;
  cancellation @1;
  refund @2;
}

struct Units {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"MUG-1\"");
  quantity @1 :UInt32 $Bv.min(1) $Bv.max(1000) $Bv.example("1");
}

# What of a refund falls on one line of the bill.
struct RefundPart {
  sku @0 :Text $Bv.doc("Empty: the shipping.");
  minor @1 :Int64;
  taxMinor @2 :Int64 $Bv.doc("The tax in that.");
}

struct Refund {
  id @0 :Text;
  amount @1 :Money;
  at @2 :Int64 $Bv.instant;
  parts @3 :List(RefundPart) $Bv.doc("If the order has a bill.");
}

# What the merchant has accepted and the payment has not given back yet.
struct Grant {
  refundId @0 :Text;
  amount @1 :Money $Bv.optional $Bv.doc("Absent: all that is left.");
  lines @2 :List(Units) $Bv.key("sku") $Bv.doc("What the money is for; none: for no goods in particular.");
  restock @3 :Bool $Bv.doc("These goods are back.");
  unsent @4 :Bool $Bv.doc("These goods have not left, and are not to.");
}

struct Parcel {
  id @0 :Text;
  lines @1 :List(Units) $Bv.key("sku");
  carrier @2 :Text;
  trackingCode @3 :Text;
  returnId @4 :Text $Bv.doc("The exchange that it brings; empty: none.");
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

struct Comeback $Bv.doc("Goods that a customer sends back.") {
  id @0 :Text;
  status @1 :ReturnStatus;
  lines @2 :List(Units) $Bv.key("sku");
  exchangeFor @3 :List(Units) $Bv.key("sku") $Bv.doc("None: he wants the money.");
  reason @4 :Text;
  answer @5 :Text $Bv.doc("Why it was declined.");
  askedAt @6 :Int64 $Bv.instant;
}

struct State $Bv.doc("The order as it stands.")
    $Bv.route(method = "GET", path = "/api/orders/{id}") $Bv.scope("order:read")
    $Bv.grants(role = "customer", scopes = ["order:read", "order:write"])
    $Bv.grants(role = "staff", scopes = ["order:read:any", "order:write:any", "order:fulfil:any"]) {
  id @0 :Text;
  customer @1 :Text $Bv.owner;
  status @2 :Status;
  lines @3 :List(Line) $Bv.key("sku");
  total @4 :Money;
  paymentId @5 :Text $Bv.refers("payment");
  request @6 :Request $Bv.doc("What the customer has asked for and is not decided or done yet.");
  reason @7 :Text $Bv.doc("Why it was cancelled or refunded; empty otherwise.");
  trackingCode @8 :Text;
  placedAt @9 :Int64 $Bv.instant;
  updatedAt @10 :Int64 $Bv.instant $Bv.doc("When the status last changed.");
  expiresAt @11 :Int64 $Bv.instant $Bv.doc("If it is still unpaid then, it is cancelled.");
  refunds @12 :List(Refund) $Bv.key("id") $Bv.maxLength(100) $Bv.doc("Every refund of its payment.");
  refunded @13 :Money $Bv.optional $Bv.doc("What went back in all; absent if nothing did.");
  returned @14 :List(Units) $Bv.key("sku") $Bv.doc("Units that were refunded line by line; what has not left yet is not sent.");
  restocked @15 :List(Units) $Bv.key("sku") $Bv.doc("Units that are on the shelf again.");
  granted @16 :Grant $Bv.optional $Bv.doc("The refund that is being made.");
  number @17 :Text $Bv.doc("Twelve digits to say aloud. Orders of earlier releases have none.");
  particulars @18 :Particulars $Bv.optional;
  parcels @19 :List(Parcel) $Bv.key("id") $Bv.maxLength(100) $Bv.doc("None if it was shipped as a whole.");
  toSend @20 :List(Units) $Bv.key("sku") $Bv.doc("What is still to leave, once a parcel has.");
  returns @21 :List(Comeback) $Bv.key("id") $Bv.maxLength(50);
  disputes @22 :List(Text) $Bv.doc("Open ones, of its payment. Meanwhile nothing is sent or refunded.");
  invoiced @23 :Bool;
}

struct Place {
  customer @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  lines @1 :List(Line) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100);
  total @2 :Money;
  paymentId @3 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.doc("Id of the payment that will be asked for.");
  number @4 :Text $Bv.maxLength(20);
  particulars @5 :Particulars $Bv.optional;
}

struct Confirm {}
struct MarkPaid {}
struct Ship { trackingCode @0 :Text $Bv.maxLength(100) $Bv.optional $Bv.example("\"1Z999AA10123456784\""); }
struct Deliver {}
struct Cancel { reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"payment_declined\""); }
struct CompleteRefund { amount @0 :Money; reason @1 :Text $Bv.maxLength(200); }
struct DeclineRequest { reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200); }
struct RequestCancellation { reason @0 :Text $Bv.maxLength(200) $Bv.optional $Bv.example("\"changed my mind\""); }
struct RequestRefund { reason @0 :Text $Bv.maxLength(200) $Bv.optional $Bv.example("\"arrived broken\""); }
struct Expire {}
struct AcceptRefund {
  lines @0 :List(Units) $Bv.key("sku") $Bv.maxLength(100) $Bv.optional $Bv.doc("Goods that are given back, at the price that was paid for them.");
  amount @1 :Money $Bv.optional $Bv.doc("With lines: instead of their price. Alone: money for no goods in particular.") $Bv.example("{\"minor\": 500, \"currency\": \"USD\"}");
  everything @2 :Bool $Bv.doc("All that has not been refunded yet. One of lines, amount and everything has to be there.");
  restock @3 :Bool $Bv.doc("The goods are back and can be sold again. What never left returns to the shelf by itself.");
  reason @4 :Text $Bv.maxLength(200) $Bv.optional $Bv.example("\"arrived broken\"");
}
struct DeclineRefund { reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"worn for a month\""); }
struct TakeBack { lines @0 :List(Units) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100); }
struct RecordRefund {
  refundId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  amount @1 :Money;
  reason @2 :Text $Bv.maxLength(200);
  left @3 :Money $Bv.doc("What of the payment is left after it.");
}
struct SendParcel {
  lines @0 :List(Units) $Bv.key("sku") $Bv.maxLength(100) $Bv.optional $Bv.ifAbsent("all that is still to leave");
  carrier @1 :Text $Bv.maxLength(40) $Bv.optional $Bv.example("\"DHL\"");
  trackingCode @2 :Text $Bv.maxLength(100) $Bv.optional $Bv.example("\"00340434161094042557\"");
  returnId @3 :Text $Bv.maxLength(128) $Bv.optional $Bv.doc("Instead of lines: the goods of this exchange.");
}
struct CancelLines {
  lines @0 :List(Units) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100);
  reason @1 :Text $Bv.maxLength(200) $Bv.optional $Bv.example("\"ordered twice\"");
}
struct AskReturn {
  returnId @0 :Text $Bv.generated $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._:~-]+");
  lines @1 :List(Units) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100);
  exchangeFor @2 :List(Units) $Bv.key("sku") $Bv.maxLength(100) $Bv.optional $Bv.doc("Goods of the same price in the catalogue, instead of the money.");
  reason @3 :Text $Bv.maxLength(200) $Bv.optional $Bv.example("\"too small\"");
}
struct ReceiveReturn {
  returnId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"r-1\"");
  lines @1 :List(Units) $Bv.key("sku") $Bv.minLength(1) $Bv.maxLength(100) $Bv.optional $Bv.doc("If less has come than was announced. That is refunded, not exchanged.");
  restock @2 :Bool $Bv.doc("The goods can be sold again.");
}
struct DeclineReturn {
  returnId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"r-1\"");
  reason @1 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"worn\"");
}
struct SettleExchange { returnId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); available @1 :Bool; }
struct NoteDispute { disputeId @0 :Text $Bv.minLength(1) $Bv.maxLength(255); open @1 :Bool; }

const orderExists :Bv.Rejection = (code = "order_exists", why = "There is another order of this id.");
const orderTooManyLines :Bv.Rejection = (code = "order_too_many_lines", why = "The order has more lines than the shop allows.");
const itemLimit :Bv.Rejection = (code = "item_limit", why = "It is more of one item than the shop allows.");
const orderTotalMismatch :Bv.Rejection = (code = "order_total_mismatch", why = "The total is not the sum of the lines.");
const orderBelowMinimum :Bv.Rejection = (code = "order_below_minimum", why = "The order is worth less than the shop asks for.");
const orderAboveMaximum :Bv.Rejection = (code = "order_above_maximum", why = "The order would be worth more than the shop allows.");
const priceOutOfRange :Bv.Rejection = (code = "price_out_of_range", why = "A price is not above 0, or more than the shop allows.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The amounts are of different currencies.");
const orderUnknown :Bv.Rejection = (code = "order_unknown", why = "There is no such order.");
const orderTransition :Bv.Rejection = (code = "order_transition", why = "The order's status does not allow it.");
const orderRequestPending :Bv.Rejection = (code = "order_request_pending", why = "A cancellation or a refund is under way.");
const orderNotYours :Bv.Rejection = (code = "order_not_yours", why = "Only the order's customer may ask for that.");
const amountNotPositive :Bv.Rejection = (code = "amount_not_positive", why = "The amount is not above 0.");
const refundAboveTotal :Bv.Rejection = (code = "refund_above_total", why = "It is more than is left of the order's money.");
const orderYours :Bv.Rejection = (code = "order_yours", why = "The order's own customer does not decide that.");
const refundUnclear :Bv.Rejection = (code = "refund_unclear", why = "It does not say what is refunded: lines, an amount, or everything.");
const unitsUnknown :Bv.Rejection = (code = "units_unknown", why = "The order does not have these units, or not any more.");
const orderDisputed :Bv.Rejection = (code = "order_disputed", why = "Its payment is disputed.");
const tooManyParts :Bv.Rejection = (code = "too_many_parts", why = "The order has as many parcels, or returns, as it may.");
const returnUnknown :Bv.Rejection = (code = "return_unknown", why = "The order has no such return.");
const returnConflict :Bv.Rejection = (code = "return_conflict", why = "There is another return of this id, or its status does not allow it.");
const returnTooLate :Bv.Rejection = (code = "return_too_late", why = "The time for returns is over.");
const exchangeUnequal :Bv.Rejection = (code = "exchange_unequal", why = "The other goods are not sold, or have another price.");

struct Command {
  union {
    place @0 :Place $Bv.internal
        $Bv.doc("Makes the order, PENDING. The same order again is accepted without effect.")
        $Bv.rejects([.orderExists, .orderTooManyLines, .itemLimit, .orderTotalMismatch, .orderBelowMinimum, .orderAboveMaximum, .priceOutOfRange,
                     .currencyMixed]);
    confirm @1 :Confirm $Bv.internal
        $Bv.doc("Stock is reserved and the payment authorized. Accepted without effect if it is confirmed already.")
        $Bv.rejects([.orderUnknown, .orderTransition, .orderRequestPending]);
    markPaid @2 :MarkPaid $Bv.internal
        $Bv.doc("The payment is captured. Accepted without effect if it is paid already.")
        $Bv.rejects([.orderUnknown, .orderTransition, .orderRequestPending]);
    ship @3 :Ship $Bv.scope("order:fulfil")
        $Bv.doc("The parcel has left.")
        $Bv.rejects([.orderUnknown, .orderTransition, .orderRequestPending, .orderDisputed])
        $Bv.route(method = "POST", path = "/api/orders/{id}/ship");
    deliver @4 :Deliver $Bv.scope("order:fulfil")
        $Bv.doc("The parcel has arrived.")
        $Bv.rejects([.orderUnknown, .orderTransition])
        $Bv.route(method = "POST", path = "/api/orders/{id}/deliver");
    cancel @5 :Cancel $Bv.internal
        $Bv.doc("The order comes to nothing. Accepted without effect if it is cancelled already or was never placed.")
        $Bv.rejects([.orderTransition]);
    requestCancellation @6 :RequestCancellation $Bv.scope("order:write")
        $Bv.doc("The customer wants to cancel before the parcel leaves; a saga gives stock and money back, then cancels. Asking again is accepted without effect.")
        $Bv.rejects([.orderUnknown, .orderNotYours, .orderTransition, .orderRequestPending, .orderDisputed])
        $Bv.route(method = "POST", path = "/api/orders/{id}/cancel", success = 202, location = "/api/orders/{id}");
    requestRefund @7 :RequestRefund $Bv.scope("order:write")
        $Bv.doc("The customer of a paid order wants the money back. If the parcel has not left he gets it at once; otherwise the merchant decides (acceptRefund, declineRefund). Asking again is accepted without effect.")
        $Bv.rejects([.orderUnknown, .orderNotYours, .orderTransition, .orderRequestPending, .refundAboveTotal, .amountNotPositive, .orderDisputed])
        $Bv.route(method = "POST", path = "/api/orders/{id}/refund", success = 202, location = "/api/orders/{id}");
    completeRefund @8 :CompleteRefund $Bv.internal
        $Bv.doc("The money went back. Accepted without effect if the order is refunded already.")
        $Bv.rejects([.orderUnknown, .orderTransition, .amountNotPositive, .refundAboveTotal, .currencyMixed]);
    declineRequest @9 :DeclineRequest $Bv.internal
        $Bv.doc("What the customer asked for could not be done; the order goes on. Without effect if nothing was asked for.");
    expire @10 :Expire $Bv.internal $Bv.timer $Bv.doc("Sent by the order's timer some time after it was placed; cancels it if it is still unpaid.");
    acceptRefund @11 :AcceptRefund $Bv.scope("order:fulfil")
        $Bv.doc("The merchant gives money back for all or part of an order, whether or not its customer has asked.")
        $Bv.rejects([.orderUnknown, .orderYours, .orderTransition, .orderRequestPending, .refundUnclear, .unitsUnknown, .amountNotPositive,
                     .refundAboveTotal, .currencyMixed, .orderDisputed])
        $Bv.route(method = "POST", path = "/api/orders/{id}/refund/accept", success = 202, location = "/api/orders/{id}");
    declineRefund @12 :DeclineRefund $Bv.scope("order:fulfil")
        $Bv.doc("The merchant gives nothing back of what the customer has asked for. Accepted without effect if no refund is asked for.")
        $Bv.rejects([.orderUnknown, .orderYours, .orderRequestPending])
        $Bv.route(method = "POST", path = "/api/orders/{id}/refund/decline", location = "/api/orders/{id}");
    takeBack @13 :TakeBack $Bv.scope("order:fulfil")
        $Bv.doc("Goods of a parcel have come back and can be sold again.")
        $Bv.rejects([.orderUnknown, .orderYours, .orderTransition, .unitsUnknown])
        $Bv.route(method = "POST", path = "/api/orders/{id}/returns", location = "/api/orders/{id}");
    recordRefund @14 :RecordRefund $Bv.internal
        $Bv.doc("The order's payment has given money back. The same refund again is accepted without effect.")
        $Bv.rejects([.orderUnknown]);
    sendParcel @15 :SendParcel $Bv.scope("order:fulfil")
        $Bv.doc("A parcel has left, with some or all of the goods. With the last of them the order is shipped.")
        $Bv.rejects([.orderUnknown, .orderTransition, .orderRequestPending, .orderDisputed, .unitsUnknown, .tooManyParts, .returnUnknown, .returnConflict])
        $Bv.route(method = "POST", path = "/api/orders/{id}/parcels", success = 201, location = "/api/orders/{id}");
    cancelLines @16 :CancelLines $Bv.scope("order:write")
        $Bv.doc("Units that have not left are not wanted: they are refunded, and return to the shelf. With the last of an order its shipping is refunded too.")
        $Bv.rejects([.orderUnknown, .orderTransition, .orderRequestPending, .orderDisputed, .unitsUnknown])
        $Bv.route(method = "POST", path = "/api/orders/{id}/cancel-lines", success = 202, location = "/api/orders/{id}");
    askReturn @17 :AskReturn $Bv.scope("order:write")
        $Bv.doc("The customer sends goods back.")
        $Bv.rejects([.orderUnknown, .orderTransition, .unitsUnknown, .tooManyParts, .returnConflict, .returnTooLate, .exchangeUnequal])
        $Bv.route(method = "POST", path = "/api/orders/{id}/return-requests", success = 201, location = "/api/orders/{id}");
    receiveReturn @18 :ReceiveReturn $Bv.scope("order:fulfil")
        $Bv.doc("The goods are back: what was paid for them is refunded, or they are exchanged. Of an exchange that is unavailable: refunds it.")
        $Bv.rejects([.orderUnknown, .orderYours, .orderRequestPending, .orderDisputed, .unitsUnknown, .returnUnknown, .returnConflict])
        $Bv.route(method = "POST", path = "/api/orders/{id}/return-requests/{returnId}/receive", success = 202, location = "/api/orders/{id}");
    declineReturn @19 :DeclineReturn $Bv.scope("order:fulfil")
        $Bv.doc("The goods are not taken back.")
        $Bv.rejects([.orderUnknown, .orderYours, .returnUnknown, .returnConflict])
        $Bv.route(method = "POST", path = "/api/orders/{id}/return-requests/{returnId}/decline", location = "/api/orders/{id}");
    settleExchange @20 :SettleExchange $Bv.internal $Bv.doc("The other goods were taken from the shelf, or are not there. Without effect unless that is waited for.");
    noteDispute @21 :NoteDispute $Bv.internal $Bv.doc("A dispute of its payment is open, or is no more.") $Bv.rejects([.orderUnknown]);
  }
}

struct Placed {
  id @0 :Text;
  customer @1 :Text;
  lines @2 :List(Line) $Bv.key("sku");
  total @3 :Money;
  paymentId @4 :Text;
  at @5 :Int64 $Bv.instant;
  expiresAt @6 :Int64 $Bv.instant $Bv.doc("Absent in old events: 30 minutes after it was placed.");
  number @7 :Text;
  particulars @8 :Particulars $Bv.optional;
}
struct Confirmed { at @0 :Int64 $Bv.instant; }
struct Paid { at @0 :Int64 $Bv.instant; }
struct Shipped { trackingCode @0 :Text; at @1 :Int64 $Bv.instant; }
struct Delivered { at @0 :Int64 $Bv.instant; }
struct Cancelled { reason @0 :Text $Bv.doc("What the saga or the customer said, or \"unpaid\"."); at @1 :Int64 $Bv.instant; }
struct CancellationRequested { reason @0 :Text; by @1 :Text $Bv.doc("Who asked."); at @2 :Int64 $Bv.instant; }
struct RefundRequested { reason @0 :Text; by @1 :Text $Bv.doc("Who asked."); at @2 :Int64 $Bv.instant; }
struct Refunded { amount @0 :Money; reason @1 :Text; at @2 :Int64 $Bv.instant; unsent @3 :Bool $Bv.doc("Nothing of it had left: what it took of coupons and quotas is free again."); }
struct RequestDeclined { request @0 :Request; reason @1 :Text; at @2 :Int64 $Bv.instant; by @3 :Text $Bv.doc("Who declined it; empty: it could not be done."); }
struct RefundAccepted { grant @0 :Grant; reason @1 :Text; by @2 :Text $Bv.doc("Who accepted it."); at @3 :Int64 $Bv.instant; }
struct RefundRecorded { refundId @0 :Text; amount @1 :Money; reason @2 :Text; at @3 :Int64 $Bv.instant; left @4 :Money $Bv.doc("What of the payment is left after it."); parts @5 :List(RefundPart); }
struct GoodsReturned { id @0 :Text; lines @1 :List(Units) $Bv.key("sku"); at @2 :Int64 $Bv.instant; }
struct ParcelSent { parcel @0 :Parcel; toSend @1 :List(Units) $Bv.key("sku") $Bv.doc("What is still to leave."); }
struct ReturnAsked { asked @0 :Comeback; }
struct ReturnChanged { changed @0 :Comeback $Bv.doc("As it then is."); at @1 :Int64 $Bv.instant; }
struct ExchangeBegun { orderId @0 :Text; changed @1 :Comeback; at @2 :Int64 $Bv.instant; }
struct SettledWithoutMoney { grant @0 :Grant; at @1 :Int64 $Bv.instant; }
struct DisputeNoted { disputeId @0 :Text; open @1 :Bool; at @2 :Int64 $Bv.instant; }
struct InvoiceDue { refundId @0 :Text $Bv.doc("Of a credit note; empty for the invoice."); at @1 :Int64 $Bv.instant; }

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
  reference @1 :Text $Bv.doc("Id of the parcel, refund or return; empty if it is about the whole order.");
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
    refundRecorded @11 :RefundRecorded $Bv.doc("The payment has given this back.");
    goodsReturned @12 :GoodsReturned $Bv.doc("These units go back to the shelf; a saga sees to it.");
    parcelSent @13 :ParcelSent;
    returnAsked @14 :ReturnAsked;
    returnChanged @15 :ReturnChanged;
    exchangeBegun @16 :ExchangeBegun $Bv.doc("Starts the exchange saga.");
    settledWithoutMoney @17 :SettledWithoutMoney $Bv.doc("These units are done with: they were exchanged, or nothing is left to give back for them.");
    disputeNoted @18 :DisputeNoted;
    invoiceDue @19 :InvoiceDue;
    customerDue @20 :CustomerDue $Bv.doc("The customer is to be told. Only if his checkout gave an e-mail address or a language.");
  }
}
