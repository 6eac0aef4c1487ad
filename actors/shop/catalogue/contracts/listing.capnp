# Rows of the read model `catalogue`.
@0xb1e7c0a1d5f0ca06;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Product = import "/actors/shop/commerce/contracts/product.capnp";

$Cxx.namespace("bv::catalogue::wire");

struct Progress $Bv.doc("Progress of a tenant's search index.") {
  revision @0 :UInt32 $Bv.doc("Revision of the read model that wrote the index.");
  offsets @1 :List(UInt64) $Bv.doc("Offset of the last index entry of each shard.");
}

struct Listing {
  product @0 :Product.State;
  offset @1 :UInt64 $Bv.doc("Offset of the product's last event and of its index entry.");
}

struct SortedName {
  language @0 :Text $Bv.doc("Empty for the product's default name.");
  key @1 :Data;
}

struct Card $Bv.doc("A product's search index entry. Text is tokenized on change, not at query time.") {
  offset @0 :UInt64;
  id @1 :Text;
  listed @2 :Bool $Bv.doc("The product is neither removed nor a draft. If false, the remaining fields are empty.");
  from @3 :Int64 $Bv.instant;
  createdAt @4 :Int64 $Bv.instant;
  family @5 :Text;
  category @6 :Text;
  prices @7 :List(Money) $Bv.doc("The main price comes first.");
  names @8 :List(SortedName) $Bv.doc("The default name comes first.");
  words @9 :List(Text);
  traits @10 :List(Product.Attribute) $Bv.doc("Its options and attributes.");
}
