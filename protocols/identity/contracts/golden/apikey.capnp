# An API key. Of its secret only a hash is kept.
@0xccb5e6707db62ab0;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::identity::apikey::wire");
$Bv.aggregate(name = "bv_apikey", domain = "identity");

struct State $Bv.doc("An API key, without its secret.") $Bv.route(method = "GET", path = "/api/keys/{id}") $Bv.scope("apikey:read")
    $Bv.grants(role = "customer", scopes = ["apikey:read", "apikey:manage"]) {
  owner @0 :Text $Bv.owner $Bv.doc("As whom it acts.");
  name @1 :Text $Bv.personal;
  scopes @2 :List(Text) $Bv.doc("At most.");
  roles @3 :List(Text) $Bv.doc("Of a program's key. A person's has none: it has his.");
  createdAt @4 :Int64 $Bv.instant;
  expiresAt @5 :Int64 $Bv.instant;
  lastUsedAt @6 :Int64 $Bv.instant $Bv.doc("To five minutes.");
  revoked @7 :Bool;
  hash @8 :Text $Bv.internal;
}

struct Create {
  owner @0 :Text $Bv.entityId;
  name @1 :Text $Bv.personal $Bv.maxLength(100);
  scopes @2 :List(Text) $Bv.maxLength(100);
  roles @3 :List(Text) $Bv.maxLength(16);
  expiresAt @4 :Int64 $Bv.instant;
  hash @5 :Text;
}
struct NoteUse {}
struct Revoke {}

const keyExists :Bv.Rejection = (code = "key_exists", why = "There is one of this id.");
const keyUnknown :Bv.Rejection = (code = "key_unknown", why = "There is no such key.");

struct Command {
  union {
    create @0 :Create $Bv.internal $Bv.rejects([.keyExists]);
    noteUse @1 :NoteUse $Bv.internal;
    revoke @2 :Revoke $Bv.scope("apikey:manage") $Bv.doc("Ends an API key. The same scope makes them.") $Bv.rejects([.keyUnknown])
        $Bv.route(method = "DELETE", path = "/api/keys/{id}");
  }
}

struct Created {
  owner @0 :Text;
  name @1 :Text $Bv.personal;
  scopes @2 :List(Text);
  roles @3 :List(Text);
  expiresAt @4 :Int64 $Bv.instant;
  hash @5 :Text $Bv.internal;
  at @6 :Int64 $Bv.instant;
}
struct Used { at @0 :Int64 $Bv.instant; }
struct Revoked {}

struct Event {
  union {
    created @0 :Created;
    used @1 :Used;
    revoked @2 :Revoked;
  }
}
