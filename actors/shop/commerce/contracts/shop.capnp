# The terms on which the shop sells: who it is, its taxes, and how it ships. There is one, with the id `main`. Until it is set up, an order costs the sum of its lines.
@0xb1e7c0a1d5f05006;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Seller = import "/actors/shop/commerce/contracts/address.capnp".Seller;
using Rounding = import "/actors/shop/commerce/contracts/bill.capnp".Rounding;
using BankTransferTerms = import "/actors/shop/commerce/contracts/means.capnp".BankTransferTerms;

$Cxx.namespace("bv::commerce::shop::wire");
$Bv.aggregate(name = "shop", domain = "ecommerce");

struct TaxRate {
  country @0 :Text $Bv.minLength(2) $Bv.maxLength(2) $Bv.pattern("[A-Za-z]{2}") $Bv.example("\"DE\"");
  region @1 :Text $Bv.maxLength(60) $Bv.doc("An ISO 3166-2 code or name. Empty for the whole country.") $Bv.example("\"\"");
  postalPrefix @2 :Text $Bv.maxLength(20) $Bv.example("\"\"");
  taxClass @3 :Text $Bv.maxLength(32) $Bv.doc("The product tax class, ignoring case. Empty for the standard class, which also applies to classes without a rate.") $Bv.example("\"\"");
  name @4 :Text $Bv.minLength(1) $Bv.maxLength(40) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"VAT\"");
  percent @5 :Text $Bv.minLength(1) $Bv.maxLength(7) $Bv.pattern("(0|[1-9][0-9]?)(\\.[0-9]{1,4})?") $Bv.example("\"19\"");
}

struct ShippingRate {
  countries @0 :List(Text) $Bv.maxLength(250) $Bv.doc("Empty for all countries.") $Bv.example("[\"DE\"]");
  postalPrefixes @1 :List(Text) $Bv.maxLength(200) $Bv.doc("Empty for all postal codes.") $Bv.example("[]");
  gramsMax @2 :UInt32 $Bv.doc("0: any weight.");
  goodsMinMinor @3 :Int64 $Bv.min(0) $Bv.doc("Minimum value of the goods, before discounts.");
  price @4 :Money $Bv.doc("The rate applies to orders in this price's currency.") $Bv.example("{\"minor\": 490, \"currency\": \"USD\"}");
}

struct ShippingMethod {
  id @0 :Text $Bv.minLength(1) $Bv.maxLength(40) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"parcel\"");
  name @1 :Text $Bv.minLength(1) $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Parcel\"");
  taxClass @2 :Text $Bv.maxLength(32) $Bv.example("\"\"");
  rates @3 :List(ShippingRate) $Bv.minLength(1) $Bv.maxLength(200) $Bv.doc("The first matching rate applies.");
}

struct Terms {
  seller @0 :Seller;
  taxIncluded @1 :Bool $Bv.doc("Prices include taxes. If false, taxes are added.");
  rounding @2 :Rounding;
  taxRates @3 :List(TaxRate) $Bv.maxLength(1000) $Bv.doc("The most specific rate for the destination applies.");
  shipping @4 :List(ShippingMethod) $Bv.key("id") $Bv.maxLength(10) $Bv.doc("Shipping methods. If there are any, orders require an address.");
  returnDays @5 :UInt32 $Bv.max(3650) $Bv.doc("Days after delivery in which a return can be requested; 0 for no limit.");
  bankTransfer @6 :BankTransferTerms $Bv.optional $Bv.doc("If set, customers can pay by bank transfer.");
  shippingTaxFollowsGoods @7 :Bool $Bv.doc("Splits the shipping charge over the goods' tax rates by value, instead of using the method's tax class.");
}

struct State $Bv.doc("The current store settings.")
    $Bv.route(method = "GET", path = "/api/shops/{id}") $Bv.scope("product:read")
    $Bv.grants(role = "staff", scopes = ["shop:write"]) {
  terms @0 :Terms $Bv.optional;
}

const shopUnknown :Bv.Rejection = (code = "shop_unknown", why = "The shop's ID must be `main`.");
const termsUnsound :Bv.Rejection = (code = "terms_unsound", why = "The settings contain an unknown country, region, currency or time zone, or conflicting rates.");

struct Command {
  union {
    setUp @0 :Terms $Bv.scope("shop:write")
        $Bv.doc("Replaces all store settings. Existing orders keep the settings they were placed with.")
        $Bv.rejects([.shopUnknown, .termsUnsound])
        $Bv.route(method = "PUT", path = "/api/shops/{id}");
    dropTerms @1 :DropTerms $Bv.scope("shop:write")
        $Bv.doc("Removes the store settings. New orders cost the sum of their lines and have no invoice.")
        $Bv.route(method = "DELETE", path = "/api/shops/{id}");
  }
}
struct DropTerms {}

struct TermsSet { terms @0 :Terms; at @1 :Int64 $Bv.instant; }
struct TermsDropped { at @0 :Int64 $Bv.instant; }

struct Event {
  union {
    termsSet @0 :TermsSet;
    termsDropped @1 :TermsDropped;
  }
}
