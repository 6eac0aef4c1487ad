# A program that gets tokens from the node's own provider: for people who log in there, or for itself.
@0xfd69dc2ba109b14b;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::identity::client::wire");
$Bv.aggregate(name = "bv_client", domain = "identity");

struct Registration {
  name @0 :Text $Bv.maxLength(100) $Bv.doc("As people are told it.");
  redirects @1 :List(Text) $Bv.maxLength(20) $Bv.doc("Where people are sent after a login or a logout.");
  scopes @2 :List(Text) $Bv.maxLength(100) $Bv.doc("What it may ask for.");
  roles @3 :List(Text) $Bv.maxLength(16) $Bv.doc("Its own; without any it gets no token for itself.");
  trusted @4 :Bool $Bv.doc("People are not asked for their consent.");
  device @5 :Bool $Bv.doc("It may let people log in on another device.");
  secretHash @6 :Text $Bv.internal;
  secretFrom @7 :Text $Bv.internal;  # or where its secret is kept, as vault:secret/bv#billing
}

struct State $Bv.doc("The client as it is registered.") $Bv.scope("client:read") {
  registration @0 :Registration;
  since @1 :Int64 $Bv.instant $Bv.doc("Tokens from before are another's, who had this name.");
  removed @2 :Bool $Bv.tombstone;
}

struct Register { registration @0 :Registration; }
struct Remove {}

struct Command {
  union {
    register @0 :Register $Bv.internal;
    remove @1 :Remove $Bv.scope("client:manage") $Bv.sender(operator) $Bv.doc("Removes a client; its tokens end.");
  }
}

struct Registered { registration @0 :Registration; at @1 :Int64 $Bv.instant; }
struct Removed {}

struct Event {
  union {
    registered @0 :Registered;
    removed @1 :Removed;
  }
}
