# A shopper's cart. Its id is the shopper's: /api/cart is the caller's own.
@0xb1e7c0a1d5f05001;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Line = import "/actors/shop/commerce/contracts/line.capnp".Line;
using Address = import "/actors/shop/commerce/contracts/address.capnp".Address;
using Destination = import "/actors/shop/commerce/contracts/address.capnp".Destination;
using Particulars = import "/actors/shop/commerce/contracts/bill.capnp".Particulars;
using Quote = import "/actors/shop/commerce/contracts/bill.capnp".Quote;
using Means = import "/actors/shop/commerce/contracts/means.capnp".Means;
using PaymentWait = import "/actors/shop/commerce/contracts/means.capnp".PaymentWait;
using Risk = import "/actors/shared/risk/contracts/bv_risk.capnp";

$Cxx.namespace("bv::commerce::cart::wire");
$Bv.aggregate(name = "cart", domain = "ecommerce");

struct State $Bv.doc("The current state of the cart.")
    $Bv.route(method = "GET", path = "/api/cart", entity = principal) $Bv.scope("cart:read")
    $Bv.grants(role = "guest", scopes = ["cart:read", "cart:manage"])
    $Bv.grants(role = "customer", scopes = ["cart:read", "cart:manage"])
    $Bv.grants(role = "staff", scopes = ["cart:read:any", "cart:manage:any"]) {
  lines @0 :List(Line) $Bv.key("sku") $Bv.maxLength(100);
  total @1 :Money $Bv.optional $Bv.doc("Sum of the lines; absent while there are none.");
  touchedAt @2 :Int64 $Bv.instant $Bv.doc("Time of the last change. The cart expires 30 days later.");
  checkingOut @3 :Text $Bv.doc("ID of the order being checked out, if any. The cart is locked during checkout.");
  quotes @4 :List(Quote) $Bv.doc("The order total for each shipping method, cheapest first. Cleared when a line changes.");
  leftOut @5 :List(Line) $Bv.optional $Bv.doc("The units of a guest's cart that did not fit when the carts were merged at login. Absent after the next change or checkout.");
  riskHistory @6 :Risk.History $Bv.optional $Bv.internal;
}

struct AddItem {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"MUG-1\"");
  quantity @1 :UInt32 = 1 $Bv.min(1) $Bv.max(1000) $Bv.example("2");
  currency @2 :Text $Bv.optional $Bv.minLength(3) $Bv.maxLength(3) $Bv.pattern("[A-Z]{3}") $Bv.doc("Defaults to the cart's currency, or the product's main currency.") $Bv.example("\"USD\"");
  language @3 :Text $Bv.optional $Bv.maxLength(35) $Bv.pattern("[A-Za-z]{2,3}(-[A-Za-z0-9]{2,8})*") $Bv.example("\"de\"") $Bv.doc("Language of the product name in the line.");
}

struct SetQuantity {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"MUG-1\"");
  quantity @1 :UInt32 $Bv.min(1) $Bv.max(1000) $Bv.example("3");
  language @2 :Text $Bv.optional $Bv.maxLength(35) $Bv.pattern("[A-Za-z]{2,3}(-[A-Za-z0-9]{2,8})*") $Bv.example("\"de\"") $Bv.doc("Language of the product name in the line.");
}

struct RemoveItem {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"MUG-1\"");
}

struct Clear {}

struct Checkout {
  orderId @0 :Text $Bv.generated $Bv.placed $Bv.minLength(1) $Bv.maxLength(100) $Bv.pattern("[A-Za-z0-9._:~-]+(!at=[A-Za-z0-9._:~-]+)*");
  shipTo @1 :Address $Bv.optional;
  billTo @2 :Address $Bv.optional $Bv.doc("Defaults to the shipping address.");
  shipping @3 :Text $Bv.optional $Bv.maxLength(40) $Bv.doc("ID of the shipping method; defaults to the cheapest.") $Bv.example("\"parcel\"");
  coupons @4 :List(Text) $Bv.optional $Bv.maxLength(5) $Bv.example("[]");
  email @5 :Text $Bv.optional $Bv.personal $Bv.maxLength(254) $Bv.pattern("[A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]+@[^\\x00-,./:-@\\x5b-`{-\\xa0]+(\\.[^\\x00-,./:-@\\x5b-`{-\\xa0]+)*") $Bv.example("\"buyer@shop.example\"");
  language @6 :Text $Bv.optional $Bv.maxLength(35) $Bv.pattern("[A-Za-z]{2,3}(-[A-Za-z0-9]{2,8})*") $Bv.example("\"de\"") $Bv.doc("Language of the invoice and of notifications.");
  payWith @7 :Means $Bv.optional $Bv.doc("Payment method; defaults to a card.");
  channel @8 :Text $Bv.optional $Bv.minLength(1) $Bv.maxLength(20) $Bv.pattern("[a-z0-9-]+") $Bv.doc("Sales channel, for reports; defaults to `web`.") $Bv.example("\"web\"");
  expectedTotal @9 :Money $Bv.optional $Bv.doc("The total shown to the customer. Checkout is rejected if the actual total differs.");
  sealedShipToPostalCode @10 :Text $Bv.internal $Bv.sealedCopyOf("shipTo.postalCode");
  sealedBillToPostalCode @11 :Text $Bv.internal $Bv.sealedCopyOf("billTo.postalCode");
  emailFingerprint @12 :Text $Bv.optional $Bv.fingerprintOf("email") $Bv.maxLength(64) $Bv.doc("Set by the node from `email`. A value that the client sends is ignored.");
}

struct AskQuote {
  to @0 :Destination $Bv.optional;
  coupons @1 :List(Text) $Bv.optional $Bv.maxLength(5) $Bv.example("[]");
  sealedPostalCode @2 :Text $Bv.internal $Bv.sealedCopyOf("to.postalCode");
}

struct CompleteCheckout { orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }
struct ReopenAfterCheckout { orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }
struct Expire {}
struct HandOver { to @0 :Text $Bv.entityId; }
struct TakeOver { lines @0 :List(Line) $Bv.key("sku"); }

const paymentMethodUnavailable :Bv.Rejection = (code = "payment_method_unavailable", why = "The shop does not offer this payment method.");
const productUnknown :Bv.Rejection = (code = "product_unknown", why = "The catalogue has no such product.");
const productUnavailable :Bv.Rejection = (code = "product_unavailable", why = "There is not enough stock of the product.");
const itemLimit :Bv.Rejection = (code = "item_limit", why = "The quantity would exceed the shop's limit per item.");
const cartFull :Bv.Rejection = (code = "cart_full", why = "The cart has the maximum number of lines.");
const orderAboveMaximum :Bv.Rejection = (code = "order_above_maximum", why = "The order total would exceed the shop's maximum.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The amounts are in different currencies.");
const cartCheckingOut :Bv.Rejection = (code = "cart_checking_out", why = "The cart is being checked out.");
const aboveMax :Bv.Rejection = (code = "above_max", why = "The quantity is more than the shop allows.");
const itemNotInCart :Bv.Rejection = (code = "item_not_in_cart", why = "The cart does not have this product.");
const cartEmpty :Bv.Rejection = (code = "cart_empty", why = "There is nothing in the cart.");
const orderTooManyLines :Bv.Rejection = (code = "order_too_many_lines", why = "The order has more lines than the shop allows.");
const orderBelowMinimum :Bv.Rejection = (code = "order_below_minimum", why = "The order total is below the shop's minimum.");
const priceChanged :Bv.Rejection = (code = "price_changed", why = "A price has changed since the cart showed it.");
const orderExists :Bv.Rejection = (code = "order_exists", why = "Another order already has this ID.");
const priceOutOfRange :Bv.Rejection = (code = "price_out_of_range", why = "A price is not positive, or exceeds the shop's maximum.");
const claimNeeded :Bv.Rejection = (code = "claim_needed", why = "The product is in a sale with a quota: claim its units first.");
const addressMissing :Bv.Rejection = (code = "address_missing", why = "A shipping address is required.");
const addressInvalid :Bv.Rejection = (code = "address_invalid", why = "The address is not valid for its country.");
const notShippedThere :Bv.Rejection = (code = "not_shipped_there", why = "No matching shipping method is available for the destination, weight and currency.");
const couponUnknown :Bv.Rejection = (code = "coupon_unknown", why = "The coupon does not exist or is not currently valid.");
const couponUnfit :Bv.Rejection = (code = "coupon_unfit", why = "The coupon does not apply to these goods, or their value is below its minimum.");
const couponUsedUp :Bv.Rejection = (code = "coupon_used_up", why = "The coupon has reached its total or per-customer usage limit.");
const couponsClash :Bv.Rejection = (code = "coupons_clash", why = "One of the coupons cannot be combined with others.");
const nothingToPay :Bv.Rejection = (code = "nothing_to_pay", why = "The discounts leave nothing to pay.");

struct Command {
  union {
    addItem @0 :AddItem $Bv.scope("cart:manage")
        $Bv.doc("Adds a product to the cart at the current price. The configured checkout limits also apply here.")
        $Bv.rejects([.productUnknown, .productUnavailable, .itemLimit, .cartFull, .orderAboveMaximum, .currencyMixed, .cartCheckingOut,
                     .aboveMax, .claimNeeded])
        $Bv.route(method = "POST", path = "/api/cart/items", entity = principal);
    setQuantity @1 :SetQuantity $Bv.scope("cart:manage")
        $Bv.doc("Sets the quantity of a product in the cart, at the current price.")
        $Bv.rejects([.itemNotInCart, .productUnknown, .productUnavailable, .itemLimit, .orderAboveMaximum, .currencyMixed, .cartCheckingOut,
                     .aboveMax, .claimNeeded])
        $Bv.route(method = "PUT", path = "/api/cart/items/{sku}", entity = principal);
    removeItem @2 :RemoveItem $Bv.scope("cart:manage")
        $Bv.doc("Removes a product from the cart. No effect if it is not in the cart.")
        $Bv.rejects([.cartCheckingOut])
        $Bv.route(method = "DELETE", path = "/api/cart/items/{sku}", entity = principal);
    clear @3 :Clear $Bv.scope("cart:manage")
        $Bv.doc("Empties the cart.")
        $Bv.rejects([.cartCheckingOut])
        $Bv.route(method = "DELETE", path = "/api/cart", entity = principal);
    checkout @4 :Checkout $Bv.scope("order:write")
        $Bv.doc("Creates an order from the cart; the checkout saga then reserves, charges and ships.")
        $Bv.rejects([.cartEmpty, .cartCheckingOut, .paymentMethodUnavailable, .orderTooManyLines, .itemLimit, .orderBelowMinimum, .orderAboveMaximum, .productUnknown,
                     .priceChanged, .orderExists, .currencyMixed, .priceOutOfRange, .claimNeeded, .addressMissing, .addressInvalid, .notShippedThere,
                     .couponUnknown, .couponUnfit, .couponUsedUp, .couponsClash, .nothingToPay])
        $Bv.route(method = "POST", path = "/api/orders", entity = principal, success = 202, location = "/api/orders/{orderId}", saga = "checkout-{orderId}");
    completeCheckout @5 :CompleteCheckout $Bv.internal
        $Bv.doc("Empties and unlocks the cart after a successful checkout. No effect unless that checkout is in progress.");
    reopenAfterCheckout @6 :ReopenAfterCheckout $Bv.internal
        $Bv.doc("Unlocks the cart after a failed checkout and keeps its lines. No effect unless that checkout is in progress.");
    expire @7 :Expire $Bv.internal $Bv.timer $Bv.doc("Sent by the cart's timer; no effect before it is due.");
    handOver @8 :HandOver $Bv.internal $Bv.doc("Moves the lines to the user's cart after a guest logs in.");
    takeOver @9 :TakeOver $Bv.internal $Bv.doc("Adds as many units of a guest's cart as addItem would accept, and records the rest in leftOut.");
    askQuote @10 :AskQuote $Bv.scope("cart:manage")
        $Bv.doc("Updates the lines to current prices and calculates discounts, shipping and taxes. The cart's `quotes` hold the result and are valid for the reservation period.")
        $Bv.rejects([.cartEmpty, .cartCheckingOut, .productUnknown, .currencyMixed, .priceOutOfRange, .claimNeeded, .addressMissing, .addressInvalid, .notShippedThere,
                     .couponUnknown, .couponUnfit, .couponUsedUp, .couponsClash, .nothingToPay])
        $Bv.route(method = "POST", path = "/api/cart/quotes", entity = principal, location = "/api/cart");
  }
}

struct ItemAdded {
  line @0 :Line $Bv.doc("The updated line, with the total quantity.");
  added @1 :UInt32 $Bv.doc("Number of units added.");
  at @2 :Int64 $Bv.instant;
  leftOut @3 :List(Line) $Bv.optional $Bv.doc("On the last event of a merge with a guest's cart: the units that did not fit.");
  opensCart @4 :Bool $Bv.doc("The shopper added it to an empty cart. False in a merge, and in the events of releases up to 0.2.");
}
struct QuantitySet { line @0 :Line $Bv.doc("The updated line."); at @1 :Int64 $Bv.instant; }
struct ItemRemoved { sku @0 :Text; at @1 :Int64 $Bv.instant; }
struct Cleared {
  at @0 :Int64 $Bv.instant;
  leftOut @1 :List(Line) $Bv.optional $Bv.doc("The units of a guest's cart, if the cart stays empty because none of them could be added.");
}
struct CheckoutStarted {
  orderId @0 :Text;
  customer @1 :Text;
  lines @2 :List(Line) $Bv.key("sku");
  total @3 :Money;
  at @4 :Int64 $Bv.instant;
  particulars @5 :Particulars $Bv.optional;
  waits @6 :PaymentWait $Bv.optional $Bv.doc("Set if the payment waits for the customer.");
  screening @7 :Risk.Screening $Bv.optional $Bv.internal;
  authorizeBy @8 :Int64 $Bv.instant $Bv.doc("The deadline of the checkout, if it is not the default of 15 minutes.");
}
struct Quoted { lines @0 :List(Line) $Bv.key("sku"); quotes @1 :List(Quote); at @2 :Int64 $Bv.instant; }
struct CheckoutCompleted { orderId @0 :Text; at @1 :Int64 $Bv.instant; }
struct CheckoutReopened { orderId @0 :Text; at @1 :Int64 $Bv.instant; }
struct Expired { at @0 :Int64 $Bv.instant; }
struct HandedOver { to @0 :Text; lines @1 :List(Line) $Bv.key("sku"); at @2 :Int64 $Bv.instant; }
struct RiskAssessed { assessment @0 :Risk.Assessment $Bv.internal; at @1 :Int64 $Bv.instant; }

struct Event {
  union {
    itemAdded @0 :ItemAdded;
    quantitySet @1 :QuantitySet;
    itemRemoved @2 :ItemRemoved;
    cleared @3 :Cleared;
    checkoutStarted @4 :CheckoutStarted;
    checkoutCompleted @5 :CheckoutCompleted;
    checkoutReopened @6 :CheckoutReopened;
    expired @7 :Expired;
    handedOver @8 :HandedOver;
    quoted @9 :Quoted;
    riskAssessed @10 :RiskAssessed $Bv.doc("Emitted only while fraud scoring is on.");
  }
}
