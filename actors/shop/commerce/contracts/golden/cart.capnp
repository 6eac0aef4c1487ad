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

$Cxx.namespace("bv::commerce::cart::wire");
$Bv.aggregate(name = "cart", domain = "ecommerce");

struct State $Bv.doc("The cart as it stands.")
    $Bv.route(method = "GET", path = "/api/cart", entity = principal) $Bv.scope("cart:read")
    $Bv.grants(role = "guest", scopes = ["cart:read", "cart:manage"])
    $Bv.grants(role = "customer", scopes = ["cart:read", "cart:manage"])
    $Bv.grants(role = "staff", scopes = ["cart:read:any", "cart:manage:any"]) {
  lines @0 :List(Line) $Bv.key("sku") $Bv.maxLength(100);
  total @1 :Money $Bv.optional $Bv.doc("Sum of the lines; absent while there are none.");
  touchedAt @2 :Int64 $Bv.instant $Bv.doc("When it was last changed; it expires 30 days after.");
  checkingOut @3 :Text $Bv.doc("The order that is being made of it; empty if none. No line may change meanwhile.");
  quotes @4 :List(Quote) $Bv.doc("What an order of it comes to, with each way to ship it, the cheapest first. They go when a line changes.");
}

struct AddItem {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"MUG-1\"");
  quantity @1 :UInt32 = 1 $Bv.min(1) $Bv.max(1000) $Bv.example("2");
  currency @2 :Text $Bv.optional $Bv.minLength(3) $Bv.maxLength(3) $Bv.pattern("[A-Z]{3}") $Bv.doc("Absent: the cart's, or the product's main one.") $Bv.example("\"USD\"");
  language @3 :Text $Bv.optional $Bv.maxLength(35) $Bv.pattern("[A-Za-z]{2,3}(-[A-Za-z0-9]{2,8})*") $Bv.example("\"de\"") $Bv.doc("Of the line's name.");
}

struct SetQuantity {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"MUG-1\"");
  quantity @1 :UInt32 $Bv.min(1) $Bv.max(1000) $Bv.example("3");
  language @2 :Text $Bv.optional $Bv.maxLength(35) $Bv.pattern("[A-Za-z]{2,3}(-[A-Za-z0-9]{2,8})*") $Bv.example("\"de\"") $Bv.doc("Of the line's name.");
}

struct RemoveItem {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"MUG-1\"");
}

struct Clear {}

struct Checkout {
  orderId @0 :Text $Bv.generated $Bv.minLength(1) $Bv.maxLength(100) $Bv.pattern("[A-Za-z0-9._:~-]+");
  shipTo @1 :Address $Bv.optional;
  billTo @2 :Address $Bv.optional $Bv.doc("Absent: the same.");
  shipping @3 :Text $Bv.optional $Bv.maxLength(40) $Bv.doc("The method's id; absent: the cheapest.") $Bv.example("\"parcel\"");
  coupons @4 :List(Text) $Bv.optional $Bv.maxLength(5) $Bv.example("[]");
  email @5 :Text $Bv.optional $Bv.personal $Bv.maxLength(254) $Bv.pattern("[A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]+@[A-Za-z0-9-]+(\\.[A-Za-z0-9-]+)*") $Bv.example("\"buyer@shop.example\"");
  language @6 :Text $Bv.optional $Bv.maxLength(35) $Bv.pattern("[A-Za-z]{2,3}(-[A-Za-z0-9]{2,8})*") $Bv.example("\"de\"") $Bv.doc("Of the invoice, and of what the customer is told.");
  payWith @7 :Means $Bv.optional $Bv.doc("Absent: a card.");
  channel @8 :Text $Bv.optional $Bv.minLength(1) $Bv.maxLength(20) $Bv.pattern("[a-z0-9-]+") $Bv.doc("Where it was sold, for reports; absent: `web`.") $Bv.example("\"web\"");
  expectedTotal @9 :Money $Bv.optional $Bv.doc("What the customer has seen: at another total no order is made.");
}

struct AskQuote {
  to @0 :Destination $Bv.optional;
  coupons @1 :List(Text) $Bv.optional $Bv.maxLength(5) $Bv.example("[]");
}

struct CompleteCheckout { orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }
struct ReopenAfterCheckout { orderId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }
struct Expire {}
struct HandOver { to @0 :Text $Bv.entityId; }
struct TakeOver { lines @0 :List(Line) $Bv.key("sku"); }

const productUnknown :Bv.Rejection = (code = "product_unknown", why = "The catalogue has no such product.");
const productUnavailable :Bv.Rejection = (code = "product_unavailable", why = "There is not enough of it in stock.");
const itemLimit :Bv.Rejection = (code = "item_limit", why = "It would be more of one item than the shop allows.");
const cartFull :Bv.Rejection = (code = "cart_full", why = "The cart has as many lines as it may.");
const orderAboveMaximum :Bv.Rejection = (code = "order_above_maximum", why = "The order would be worth more than the shop allows.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The amounts are of different currencies.");
const cartCheckingOut :Bv.Rejection = (code = "cart_checking_out", why = "An order is being made of this cart.");
const aboveMax :Bv.Rejection = (code = "above_max", why = "The quantity is more than the shop allows.");
const itemNotInCart :Bv.Rejection = (code = "item_not_in_cart", why = "The cart does not have this product.");
const cartEmpty :Bv.Rejection = (code = "cart_empty", why = "There is nothing in the cart.");
const orderTooManyLines :Bv.Rejection = (code = "order_too_many_lines", why = "The order has more lines than the shop allows.");
const orderBelowMinimum :Bv.Rejection = (code = "order_below_minimum", why = "The order is worth less than the shop asks for.");
const priceChanged :Bv.Rejection = (code = "price_changed", why = "A price is no longer the one that the cart has shown.");
const orderExists :Bv.Rejection = (code = "order_exists", why = "There is another order of this id.");
const priceOutOfRange :Bv.Rejection = (code = "price_out_of_range", why = "A price is not above 0, or more than the shop allows.");
const claimNeeded :Bv.Rejection = (code = "claim_needed", why = "The product is in a sale with a quota: claim its units first.");
const addressMissing :Bv.Rejection = (code = "address_missing", why = "The shop ships, and has to know where to.");
const addressInvalid :Bv.Rejection = (code = "address_invalid", why = "It is none that its country has.");
const notShippedThere :Bv.Rejection = (code = "not_shipped_there", why = "No way of shipping, or not this one, fits the place, the weight and the currency.");
const couponUnknown :Bv.Rejection = (code = "coupon_unknown", why = "There is no such coupon, or not at this time.");
const couponUnfit :Bv.Rejection = (code = "coupon_unfit", why = "It is not for these goods, or they are worth too little.");
const couponUsedUp :Bv.Rejection = (code = "coupon_used_up", why = "It has been used as often as it may, in all or by this customer.");
const couponsClash :Bv.Rejection = (code = "coupons_clash", why = "One of the coupons holds only alone.");
const nothingToPay :Bv.Rejection = (code = "nothing_to_pay", why = "The discounts leave nothing to pay.");

struct Command {
  union {
    addItem @0 :AddItem $Bv.scope("cart:manage")
        $Bv.doc("Puts a product into the cart, or more of it, at today's price. How many a cart takes is configured; it takes nothing that a checkout then refuses.")
        $Bv.rejects([.productUnknown, .productUnavailable, .itemLimit, .cartFull, .orderAboveMaximum, .currencyMixed, .cartCheckingOut,
                     .aboveMax, .claimNeeded])
        $Bv.route(method = "POST", path = "/api/cart/items", entity = principal);
    setQuantity @1 :SetQuantity $Bv.scope("cart:manage")
        $Bv.doc("Changes how many of a product the cart holds, at today's price.")
        $Bv.rejects([.itemNotInCart, .productUnknown, .productUnavailable, .itemLimit, .orderAboveMaximum, .currencyMixed, .cartCheckingOut,
                     .aboveMax, .claimNeeded])
        $Bv.route(method = "PUT", path = "/api/cart/items/{sku}", entity = principal);
    removeItem @2 :RemoveItem $Bv.scope("cart:manage")
        $Bv.doc("Takes a product out of the cart; without effect if it is not in it.")
        $Bv.rejects([.cartCheckingOut])
        $Bv.route(method = "DELETE", path = "/api/cart/items/{sku}", entity = principal);
    clear @3 :Clear $Bv.scope("cart:manage")
        $Bv.doc("Empties the cart.")
        $Bv.rejects([.cartCheckingOut])
        $Bv.route(method = "DELETE", path = "/api/cart", entity = principal);
    checkout @4 :Checkout $Bv.scope("order:write")
        $Bv.doc("Makes an order of the cart; the checkout saga then reserves, charges and ships.")
        $Bv.rejects([.cartEmpty, .cartCheckingOut, .orderTooManyLines, .itemLimit, .orderBelowMinimum, .orderAboveMaximum, .productUnknown,
                     .priceChanged, .orderExists, .currencyMixed, .priceOutOfRange, .claimNeeded, .addressMissing, .addressInvalid, .notShippedThere,
                     .couponUnknown, .couponUnfit, .couponUsedUp, .couponsClash, .nothingToPay])
        $Bv.route(method = "POST", path = "/api/orders", entity = principal, success = 202, location = "/api/orders/{orderId}", saga = "checkout-{orderId}");
    completeCheckout @5 :CompleteCheckout $Bv.internal
        $Bv.doc("The order stands: empties and unlocks the cart. Without effect if that checkout is not the one under way.");
    reopenAfterCheckout @6 :ReopenAfterCheckout $Bv.internal
        $Bv.doc("The order came to nothing: unlocks the cart, its lines stay. Without effect if that checkout is not the one under way.");
    expire @7 :Expire $Bv.internal $Bv.timer $Bv.doc("Sent by the cart's timer; without effect before its time.");
    handOver @8 :HandOver $Bv.internal $Bv.doc("Its guest has logged in: the lines go to the cart of his account.");
    takeOver @9 :TakeOver $Bv.internal $Bv.doc("Adds those of a guest's lines that addItem would take.");
    askQuote @10 :AskQuote $Bv.scope("cart:manage")
        $Bv.doc("Brings the lines to today's prices, and works out discounts, shipping and taxes: see the cart's `quotes`. They are promised for as long as a reservation.")
        $Bv.rejects([.cartEmpty, .cartCheckingOut, .productUnknown, .currencyMixed, .priceOutOfRange, .claimNeeded, .addressMissing, .addressInvalid, .notShippedThere,
                     .couponUnknown, .couponUnfit, .couponUsedUp, .couponsClash, .nothingToPay])
        $Bv.route(method = "POST", path = "/api/cart/quotes", entity = principal, location = "/api/cart");
  }
}

struct ItemAdded {
  line @0 :Line $Bv.doc("The line as it then is: the quantity is the sum.");
  added @1 :UInt32 $Bv.doc("How many of it are new.");
  at @2 :Int64 $Bv.instant;
}
struct QuantitySet { line @0 :Line $Bv.doc("The line as it then is."); at @1 :Int64 $Bv.instant; }
struct ItemRemoved { sku @0 :Text; at @1 :Int64 $Bv.instant; }
struct Cleared { at @0 :Int64 $Bv.instant; }
struct CheckoutStarted {
  orderId @0 :Text;
  customer @1 :Text;
  lines @2 :List(Line) $Bv.key("sku");
  total @3 :Money;
  at @4 :Int64 $Bv.instant;
  particulars @5 :Particulars $Bv.optional;
}
struct Quoted { lines @0 :List(Line) $Bv.key("sku"); quotes @1 :List(Quote); at @2 :Int64 $Bv.instant; }
struct CheckoutCompleted { orderId @0 :Text; at @1 :Int64 $Bv.instant; }
struct CheckoutReopened { orderId @0 :Text; at @1 :Int64 $Bv.instant; }
struct Expired { at @0 :Int64 $Bv.instant; }
struct HandedOver { to @0 :Text; lines @1 :List(Line) $Bv.key("sku"); at @2 :Int64 $Bv.instant; }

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
  }
}
