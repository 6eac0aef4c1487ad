# Rows of the read model `catalogue`.
@0xb1e7c0a1d5f0ca06;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Product = import "/actors/shop/commerce/contracts/product.capnp";

$Cxx.namespace("bv::catalogue::wire");

struct Progress $Bv.doc("How far a tenant's cards go.") {
  revision @0 :UInt32 $Bv.doc("Of the read model that has written them.");
  offsets @1 :List(UInt64) $Bv.doc("Of the last card of each shard.");
}

struct Listing {
  product @0 :Product.State;
  offset @1 :UInt64 $Bv.doc("Of its last event, and so of its card.");
}

struct SortedName {
  language @0 :Text $Bv.doc("Empty for the product's own name.");
  key @1 :Data;
}

struct Card $Bv.doc("What the search knows of a product. Text is taken apart when it changes, not when somebody searches.") {
  offset @0 :UInt64;
  id @1 :Text;
  listed @2 :Bool $Bv.doc("Neither removed nor a draft; else nothing follows.");
  from @3 :Int64 $Bv.instant;
  createdAt @4 :Int64 $Bv.instant;
  family @5 :Text;
  category @6 :Text;
  prices @7 :List(Money) $Bv.doc("The main one first.");
  names @8 :List(SortedName) $Bv.doc("Its own first.");
  words @9 :List(Text);
  traits @10 :List(Product.Attribute) $Bv.doc("Its options and attributes.");
}
