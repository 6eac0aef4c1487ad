# What an order comes to, and why. All amounts are in minor units of the total's currency.
#
#   total = the lines' totals + the shipping's total
#   a line's total = quantity × unit price − discount, + tax unless prices include it
@0xb1e7c0a1d5f05105;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Destination = import "/actors/shop/commerce/contracts/address.capnp".Destination;
using Parties = import "/actors/shop/commerce/contracts/address.capnp".Parties;
using Means = import "/actors/shop/commerce/contracts/means.capnp".Means;

$Cxx.namespace("bv::commerce::wire");

enum Rounding {
  line @0;   # each line's tax by itself
  total @1;  # once for each rate; the lines share that
}

struct BillLine {
  sku @0 :Text;
  category @1 :Text;
  discountMinor @2 :Int64;
  taxPercent @3 :Text;
  taxMinor @4 :Int64;
  totalMinor @5 :Int64;
  sale @6 :Text $Bv.doc("The sale that set the price, if any.");
  claimed @7 :Bool $Bv.doc("The units count against the sale's quota.");
  gramsEach @8 :UInt32 $Bv.doc("Set only if the shipping has fallback rates.");
  withoutShipping @9 :Bool $Bv.doc("The product needs no shipping.");
}

struct TaxSum {
  name @0 :Text;
  percent @1 :Text;
  netMinor @2 :Int64;
  taxMinor @3 :Int64;
}

# A shipping rate for the order's destination and currency, as it was when the order was priced.
struct FallbackRate {
  method @0 :Text;
  gramsMax @1 :UInt32;
  goodsMinMinor @2 :Int64;
  priceMinor @3 :Int64;
}

struct Carriage {
  method @0 :Text;
  name @1 :Text;
  priceMinor @2 :Int64;
  discountMinor @3 :Int64;
  taxPercent @4 :Text;
  taxMinor @5 :Int64;
  totalMinor @6 :Int64;
  taxFollowsGoods @7 :Bool;
  taxes @8 :List(TaxSum) $Bv.doc("The shares of the shipping, if it is taxed at several rates. taxPercent is then empty.");
  fallbackRates @9 :List(FallbackRate) $Bv.doc("Set if the price depends on a minimum value of the goods. They price the shipping after a partial return.");
}

struct Discount {
  promotion @0 :Text $Bv.doc("Empty if the discount rounds the total to an amount that cards can be charged.");
  name @1 :Text;
  minor @2 :Int64;
  limited @3 :Bool $Bv.doc("The promotion has a usage limit.");
}

# A promotion as it was when the order was priced. One of percent, amountMinor, take and freeShipping is set.
struct PromotionRule {
  skus @0 :List(Text) $Bv.doc("The eligible lines of the order.");
  minimumMinor @1 :Int64;
  percent @2 :UInt32;
  amountMinor @3 :Int64;
  take @4 :UInt32;
  pay @5 :UInt32;
  freeShipping @6 :Bool;
}

struct Bill {
  lines @0 :List(BillLine) $Bv.key("sku");
  shipping @1 :Carriage $Bv.optional;
  discounts @2 :List(Discount);
  taxes @3 :List(TaxSum);
  taxIncluded @4 :Bool $Bv.doc("The prices include the taxes.");
  rounding @5 :Rounding;
  total @6 :Money;
  promotionRules @7 :List(PromotionRule) $Bv.doc("Set if a partial return can end a discount. They price the goods that the customer keeps.");
  taxRegion @8 :Text $Bv.doc("The destination's region, if its country has tax rates by region.");
}

# A bill that a cart has been promised.
struct Quote {
  bill @0 :Bill;
  to @1 :Destination $Bv.optional;
  coupons @2 :List(Text);
  promisedUntil @3 :Int64 $Bv.instant;
}

# What there is to an order besides its lines. It is absent where a checkout says nothing, in a shop without terms and promotions.
struct Particulars {
  bill @0 :Bill;
  parties @1 :Parties;
  means @2 :Means $Bv.optional;
  channel @3 :Text;
}
