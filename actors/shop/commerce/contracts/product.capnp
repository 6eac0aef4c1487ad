# A product of the catalogue. Its id is generated; its sku names the goods and never changes. A variant is a product too,
# with its own SKU, price and stock: `family` says which ones belong together.
@0xb1e7c0a1d5f05002;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::commerce::product::wire");
$Bv.aggregate(name = "product", domain = "ecommerce");

struct Option {
  name @0 :Text $Bv.minLength(1) $Bv.maxLength(40) $Bv.pattern("[^\\x00-\\x1f:]+") $Bv.example("\"size\"");
  value @1 :Text $Bv.maxLength(60) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"M\"") $Bv.doc("An empty value removes the option.");
}

enum AttributeType {
  text @0;
  number @1;
  yesNo @2;
}

struct Attribute {
  name @0 :Text $Bv.minLength(1) $Bv.maxLength(40) $Bv.pattern("[^\\x00-\\x1f:]+") $Bv.example("\"material\"");
  value @1 :Text $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"steel\"")
      $Bv.doc("A number is written as -12.5, a yesNo as yes or no. An empty value removes the attribute.");
  type @2 :AttributeType;
}

struct Translation {
  language @0 :Text $Bv.minLength(2) $Bv.maxLength(12) $Bv.pattern("[a-z]{2,3}(-[A-Za-z0-9]{2,8})*") $Bv.example("\"de\"");
  name @1 :Text $Bv.optional $Bv.maxLength(200) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Teekanne\"") $Bv.doc("An empty name removes the translation.");
  description @2 :Text $Bv.optional $Bv.maxLength(4000) $Bv.doc("An empty name removes the translation.");
}

struct Weight {
  grams @0 :UInt32 $Bv.max(10000000) $Bv.example("800");
}

struct Shipping {
  required @0 :Bool = true $Bv.doc("False for a download or a service. An order of only such products needs no address and pays no shipping.");
}

struct Publication {
  draft @0 :Bool $Bv.withheld("catalogue:read") $Bv.doc("A draft is neither shown nor sold.");
  from @1 :Int64 $Bv.instant $Bv.withheld("catalogue:read") $Bv.doc("The product is neither shown nor sold before this time.");
}

struct Details $Bv.doc("Optional product details. A command changes only the given fields. Lists are merged by name, currency or language; an empty list removes all entries.") {
  family @0 :Text $Bv.optional $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]*") $Bv.example("\"TEAPOT\"")
      $Bv.doc("Shared by all variants of a product; empty for none.");
  options @1 :List(Option) $Bv.optional $Bv.maxLength(10) $Bv.doc("The options that distinguish this variant.");
  attributes @2 :List(Attribute) $Bv.optional $Bv.maxLength(100) $Bv.doc("Attributes that shoppers can filter by.");
  prices @3 :List(Money) $Bv.optional $Bv.maxLength(20) $Bv.example("[{\"minor\": 1150, \"currency\": \"EUR\"}]")
      $Bv.doc("Prices in additional currencies. An amount of 0 removes a price.");
  translations @4 :List(Translation) $Bv.optional $Bv.maxLength(20);
  pictures @5 :List(Text) $Bv.optional $Bv.maxLength(20) $Bv.example("[\"teapot-front\"]")
      $Bv.doc("IDs of pictures, the main one first. Replaces the whole list.");
  taxClass @6 :Text $Bv.optional $Bv.maxLength(40) $Bv.pattern("[A-Za-z0-9._-]*") $Bv.example("\"reduced\"") $Bv.doc("Empty for the standard tax class.");
  weight @7 :Weight $Bv.optional;
  publication @8 :Publication $Bv.optional $Bv.doc("If absent, the product is published.");
  compareAtPrice @9 :Money $Bv.optional $Bv.example("{\"minor\": 1500, \"currency\": \"USD\"}")
      $Bv.doc("A previous price in the main price's currency, shown while it is higher. An amount of 0 removes it.");
  shipping @10 :Shipping $Bv.optional $Bv.doc("If absent, the product is shipped.");
}

struct State $Bv.doc("The current state of the product.")
    $Bv.route(method = "GET", path = "/api/catalog/products/{id}") $Bv.scope("product:read")
    $Bv.grants(role = "anybody", scopes = ["product:read"])
    $Bv.grants(role = "staff", scopes = ["product:write"]) {
  id @0 :Text;
  sku @1 :Text $Bv.refers("inventory");
  name @2 :Text;
  description @3 :Text;
  category @4 :Text;
  price @5 :Money;
  createdAt @6 :Int64 $Bv.instant;
  updatedAt @7 :Int64 $Bv.instant;
  removed @8 :Bool $Bv.tombstone $Bv.doc("Permanently removed from the catalogue.");
  details @9 :Details $Bv.optional;
}

struct Create {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"TEAPOT-1\"");
  name @1 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.pattern("[^\\x00-\\x1f]+") $Bv.example("\"Teapot\"");
  description @2 :Text $Bv.maxLength(4000) $Bv.example("\"Holds a litre.\"");
  category @3 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.pattern("[^\\x00-\\x1f]+") $Bv.example("\"kitchen\"")
      $Bv.doc("A path, such as Kitchen > Mugs.");
  price @4 :Money $Bv.example("{\"minor\": 1250, \"currency\": \"USD\"}");
  initialStock @5 :UInt32 $Bv.max(1000000) $Bv.doc("Initial number of units in stock.") $Bv.example("100");
  details @6 :Details $Bv.optional;
  tracking @7 :Text $Bv.optional $Bv.maxLength(9) $Bv.pattern("(un)?tracked") $Bv.example("\"tracked\"")
      $Bv.doc("An untracked product never sells out. Defaults to tracked.");
}

struct Update $Bv.doc("Only the given fields change.") {
  name @0 :Text $Bv.optional $Bv.minLength(1) $Bv.maxLength(200) $Bv.pattern("[^\\x00-\\x1f]+");
  description @1 :Text $Bv.optional $Bv.maxLength(4000);
  category @2 :Text $Bv.optional $Bv.minLength(1) $Bv.maxLength(200) $Bv.pattern("[^\\x00-\\x1f]+");
  price @3 :Money $Bv.optional;
  details @4 :Details $Bv.optional;
}

struct Remove {}

struct Entry $Bv.doc("A line of an import or export. Only the given fields change; a new product needs name, category and price.") {
  sku @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"TEAPOT-1\"");
  name @1 :Text $Bv.optional $Bv.minLength(1) $Bv.maxLength(200) $Bv.pattern("[^\\x00-\\x1f]+");
  description @2 :Text $Bv.optional $Bv.maxLength(4000);
  category @3 :Text $Bv.optional $Bv.minLength(1) $Bv.maxLength(200) $Bv.pattern("[^\\x00-\\x1f]+");
  price @4 :Money $Bv.optional;
  initialStock @5 :UInt32 $Bv.max(1000000) $Bv.doc("Applies only to a new product.");
  details @6 :Details $Bv.optional;
  tracking @7 :Text $Bv.optional $Bv.maxLength(9) $Bv.pattern("(un)?tracked") $Bv.example("\"tracked\"")
      $Bv.doc("An untracked product never sells out. Applies only to a new product.");
}

const productExists :Bv.Rejection = (code = "product_exists", why = "Another product already has this ID.");
const productRemoved :Bv.Rejection = (code = "product_removed", why = "This ID belongs to a removed product.");
const skuTaken :Bv.Rejection = (code = "sku_taken", why = "Another product has this SKU.");
const priceOutOfRange :Bv.Rejection = (code = "price_out_of_range", why = "A price is negative, is 0 for a product that is not a draft, or exceeds the shop's maximum.");
const currencyUnknown :Bv.Rejection = (code = "currency_unknown", why = "There is no such currency.");
const productUnknown :Bv.Rejection = (code = "product_unknown", why = "The catalogue has no such product.");
const detailsInvalid :Bv.Rejection = (code = "details_invalid", why = "A detail is duplicated, has the wrong type, or exceeds the allowed number.");
const productIncomplete :Bv.Rejection = (code = "product_incomplete", why = "A new product lacks its name, category or price.");

struct Command {
  union {
    create @0 :Create $Bv.scope("product:write")
        $Bv.doc("Adds a product to the catalogue, with its initial stock.")
        $Bv.rejects([.productExists, .productRemoved, .skuTaken, .priceOutOfRange, .currencyUnknown, .detailsInvalid])
        $Bv.route(method = "POST", path = "/api/catalog/products", entity = generated, success = 201,
                  location = "/api/catalog/products/{id}");
    update @1 :Update $Bv.scope("product:write")
        $Bv.doc("Updates the given fields. Carts keep the old price until they are changed or checked out.")
        $Bv.rejects([.productUnknown, .priceOutOfRange, .currencyUnknown, .detailsInvalid])
        $Bv.route(method = "PATCH", path = "/api/catalog/products/{id}");
    remove @2 :Remove $Bv.scope("product:write")
        $Bv.doc("Permanently removes the product from the catalogue. No effect if it does not exist.")
        $Bv.route(method = "DELETE", path = "/api/catalog/products/{id}");
    enter @3 :Entry $Bv.internal $Bv.doc("Creates the product or changes it. Sent by an import.")
        $Bv.rejects([.productExists, .productRemoved, .productIncomplete, .skuTaken, .priceOutOfRange, .currencyUnknown, .detailsInvalid]);
  }
}

struct Created {
  id @0 :Text;
  sku @1 :Text;
  name @2 :Text;
  description @3 :Text;
  category @4 :Text;
  price @5 :Money;
  initialStock @6 :UInt32;
  at @7 :Int64 $Bv.instant;
  details @8 :Details $Bv.optional;
  tracking @9 :Text $Bv.optional $Bv.doc("Absent if the stock is tracked; otherwise untracked.");
}

struct Updated $Bv.doc("The complete updated product, so that consumers need no earlier events.") {
  id @0 :Text;
  sku @1 :Text;
  name @2 :Text;
  description @3 :Text;
  category @4 :Text;
  price @5 :Money;
  at @6 :Int64 $Bv.instant;
  details @7 :Details $Bv.optional;
}

struct Removed {
  id @0 :Text;
  sku @1 :Text;
  at @2 :Int64 $Bv.instant;
  unpublished @3 :Bool $Bv.withheld("catalogue:read") $Bv.doc("The product was a draft, or its publication date was in the future.");
}

struct Event {
  union {
    created @0 :Created;
    updated @1 :Updated;
    removed @2 :Removed;
  }
}
