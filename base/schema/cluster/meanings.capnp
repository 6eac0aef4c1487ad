# What stored events and states say to a node, as far as others have to agree with it: names, types and places, no docs, no limits. Nodes compare
# it when they meet (base/schema/evolution/stored_meaning.hpp).
@0xb1e7c0a1d5f04404;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::schema::told::wire");

struct Member {
  name @0 :Text;
  kind @1 :UInt8 $Bv.doc("Numbers of schema::kind.");
  element @2 :UInt8 $Bv.doc("The element kind of a list.");
  shape @3 :UInt32 $Bv.doc("For a struct, an enum or a list's elements, the index into shapes, from 1; otherwise 0.");
  slot @4 :UInt32;
  defaultBits @5 :UInt64;
  presence @6 :UInt32 $Bv.doc("For an optional scalar, the place of its discriminant, from 1; otherwise 0.");
}

struct Shape {
  choice @0 :Bool $Bv.doc("Exactly one member is set.");
  discriminant @1 :UInt32;
  members @2 :List(Member) $Bv.doc("Sorted by number. For an enum, its values, of which only the names are compared.");
}

struct Aggregate {
  name @0 :Text;
  event @1 :UInt32 $Bv.doc("As Member.shape.");
  state @2 :UInt32;
}

struct Meanings {
  aggregates @0 :List(Aggregate) $Bv.doc("By name.");
  shapes @1 :List(Shape);
}
