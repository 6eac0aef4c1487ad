# An API key. Of its secret only a hash is kept.
@0xccb5e6707db62ab0;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::identity::apikey::wire");
$Bv.aggregate(name = "bv_apikey", domain = "identity");

struct State $Bv.doc("An API key, without its secret.") $Bv.route(method = "GET", path = "/api/keys/{id}") $Bv.scope("apikey:read")
    $Bv.grants(role = "customer", scopes = ["apikey:read", "apikey:manage"]) {
  owner @0 :Text $Bv.owner $Bv.doc("The principal that the key acts as.");
  name @1 :Text $Bv.personal;
  scopes @2 :List(Text) $Bv.doc("The scopes that the key is limited to.");
  roles @3 :List(Text) $Bv.doc("Roles of a service key. Empty for a user's key, which uses the user's roles.");
  createdAt @4 :Int64 $Bv.instant;
  expiresAt @5 :Int64 $Bv.instant;
  lastUsedAt @6 :Int64 $Bv.instant $Bv.doc("Accurate to five minutes.");
  revoked @7 :Bool;
  hash @8 :Text $Bv.internal;
  client @9 :Text $Bv.doc("The app that created the key, if any. The key ends with the user's consent to that app.");
  consentSince @10 :Int64 $Bv.instant $Bv.internal;
  clientSince @11 :Int64 $Bv.instant $Bv.internal;
}

struct Create {
  owner @0 :Text $Bv.entityId;
  name @1 :Text $Bv.personal $Bv.maxLength(100);
  scopes @2 :List(Text) $Bv.maxLength(100);
  roles @3 :List(Text) $Bv.maxLength(16);
  expiresAt @4 :Int64 $Bv.instant;
  hash @5 :Text;
  client @6 :Text;
  consentSince @7 :Int64 $Bv.instant;
  clientSince @8 :Int64 $Bv.instant;
}
struct NoteUse {}
struct Revoke {}

const keyExists :Bv.Rejection = (code = "key_exists", why = "A key with this ID already exists.");
const keyUnknown :Bv.Rejection = (code = "key_unknown", why = "There is no such key.");

struct Command {
  union {
    create @0 :Create $Bv.internal $Bv.rejects([.keyExists]);
    noteUse @1 :NoteUse $Bv.internal;
    revoke @2 :Revoke $Bv.scope("apikey:manage") $Bv.doc("Revokes an API key. The same scope permits creating keys.") $Bv.rejects([.keyUnknown])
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
  client @7 :Text;
  consentSince @8 :Int64 $Bv.instant $Bv.internal;
  clientSince @9 :Int64 $Bv.instant $Bv.internal;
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
