# What all nodes have to know of keys: which ones sign tokens, and whose were destroyed. There is one, bv_issuer/main.
@0xcecb57d397e975b5;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::identity::issuer::wire");
$Bv.aggregate(name = "bv_issuer", domain = "identity");

struct SigningKey {
  id @0 :Text;
  algorithm @1 :Text;
  sealed @2 :Text $Bv.internal;  # the private key, under that of the key file
  signsFrom @3 :Int64 $Bv.instant $Bv.doc("When the key starts signing. It is published earlier.");
}

struct ExpiringKey { tenant @0 :Text; name @1 :Text; at @2 :Int64 $Bv.instant; }

struct State $Bv.doc("The keys that sign tokens.") $Bv.scope("issuer:read") {
  keyFile @0 :Text $Bv.doc("The fingerprint of the key file that belongs to this data.");
  keys @1 :List(SigningKey) $Bv.doc("Oldest first.");
  expiring @2 :List(ExpiringKey) $Bv.doc("Keys of retained personal data, and when they are destroyed.");
}

struct AddKeys {
  keyFile @0 :Text;
  keys @1 :List(SigningKey) $Bv.maxLength(4);
  alone @2 :Bool;  # the others may be known to somebody else
}
struct DestroyExpiredKeys {}
struct DestroyKey { tenant @0 :Text; person @1 :Text; }

const wrongKeyFile :Bv.Rejection = (code = "wrong_key_file", why = "The data belongs to another key file.");

struct Command {
  union {
    addKeys @0 :AddKeys $Bv.internal $Bv.doc("Adds signing keys, and removes keys whose tokens have all expired.") $Bv.rejects([.wrongKeyFile]);
    destroyKey @1 :DestroyKey $Bv.internal;
    expireKey @2 :ExpiringKey $Bv.internal $Bv.doc("Has a key destroyed at that time. Idempotent.");
    destroyExpiredKeys @3 :DestroyExpiredKeys $Bv.internal $Bv.timer $Bv.doc("Sent by the timer.");
  }
}

struct KeysAdded { keyFile @0 :Text; keys @1 :List(SigningKey); }
struct KeysDropped { ids @0 :List(Text); }
struct KeyExpirySet { key @0 :ExpiringKey; }
struct KeyDestroyed { tenant @0 :Text; person @1 :Text; }

struct Event {
  union {
    keysAdded @0 :KeysAdded;
    keysDropped @1 :KeysDropped;
    keyDestroyed @2 :KeyDestroyed;
    keyExpirySet @3 :KeyExpirySet;
  }
}
