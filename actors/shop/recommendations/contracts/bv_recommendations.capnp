# The query and the rows of the read model `bv_recommendations`.
@0xc7d25e81a4b3f961;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Article = import "/actors/shop/catalogue/contracts/browse.capnp".Article;

$Cxx.namespace("bv::recommendations::lists::wire");

struct GetBvRecommendations $Bv.doc("Products that are bought with the given ones, or products for the caller. All are published and in stock.")
    $Bv.route(method = "GET", path = "/api/bv/recommendations") $Bv.scope("product:read") $Bv.answers("BvRecommendations") {
  sku @0 :List(Text) $Bv.optional $Bv.maxLength(100) $Bv.example("[\"MUG-1\"]")
      $Bv.doc("The products on a page or in a cart. Without any, the caller's orders are used if the caller has order:read.");
  limit @1 :UInt32 = 10 $Bv.min(1) $Bv.max(50);
  currency @2 :Text $Bv.optional $Bv.maxLength(3) $Bv.pattern("[A-Z]{3}") $Bv.example("\"USD\"")
      $Bv.doc("Only products priced in this currency. If absent, each product's main price is used.");
  language @3 :Text $Bv.optional $Bv.maxLength(35) $Bv.example("\"de-AT\"");
}

enum BvRecommendationReason {
  popular @0;
  together @1;
  again @2;
}

struct BvRecommendation {
  article @0 :Article $Bv.doc("With one picture, and without description and attributes.");
  reason @1 :BvRecommendationReason $Bv.doc("together: others bought it with the given products or the caller's. again: the caller has bought it repeatedly.");
}

struct BvRecommendations {
  items @0 :List(BvRecommendation) $Bv.doc("The best first, with at most one variant of each family.");
  experiment @1 :Text $Bv.optional $Bv.doc("The caller takes part in this experiment. Record an exposure when the list is shown.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct LogPage {
  number @0 :UInt64;
  oldest @1 :UInt64 $Bv.doc("The number of the oldest page that is kept.");
  erasures @2 :UInt64 $Bv.doc("How often an erasure has changed the pages.");
  entries @3 :Data;
}

struct FormerGuests { guests @0 :List(Text) $Bv.doc("The oldest first."); }
