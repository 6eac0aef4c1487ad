# A program that gets tokens from the node's own provider: for people who log in there, or for itself.
@0xfd69dc2ba109b14b;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::identity::client::wire");
$Bv.aggregate(name = "bv_client", domain = "identity");

struct Registration {
  name @0 :Text $Bv.maxLength(100) $Bv.doc("The name shown to users.");
  redirects @1 :List(Text) $Bv.maxLength(20) $Bv.doc("Allowed redirect URIs after login or logout.");
  scopes @2 :List(Text) $Bv.maxLength(100) $Bv.doc("The scopes that the client may request.");
  roles @3 :List(Text) $Bv.maxLength(16) $Bv.doc("The client's own roles. Without any, it cannot obtain a token for itself.");
  trusted @4 :Bool $Bv.doc("Users are not asked for consent.");
  device @5 :Bool $Bv.doc("The client may use the device authorization flow.");
  secretHash @6 :Text $Bv.internal;
  secretFrom @7 :Text $Bv.internal;  # or where its secret is kept, as vault:secret/bv#billing
}

struct State $Bv.doc("The registered OAuth client.") $Bv.scope("client:read") {
  registration @0 :Registration;
  since @1 :Int64 $Bv.instant $Bv.doc("Tokens issued before this time belong to an earlier client with the same name.");
  removed @2 :Bool $Bv.tombstone;
}

struct Register { registration @0 :Registration; }
struct Remove {}

struct Command {
  union {
    register @0 :Register $Bv.internal;
    remove @1 :Remove $Bv.scope("client:manage") $Bv.sender(operator) $Bv.doc("Removes a client and revokes its tokens.");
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
