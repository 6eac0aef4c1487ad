# A group of devices. Its devices share alert rules, a provisioning key and a certificate authority.
@0xc4e92009519eb855;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::devices::group::wire");
$Bv.aggregate(name = "bv_device_group", domain = "devices");

struct State $Bv.doc("The device group.") $Bv.route(method = "GET", path = "/api/bv/device-groups/{id}") $Bv.scope("devices:manage") {
  name @0 :Text;
  createdAt @1 :Int64 $Bv.instant;
  keyCreatedAt @2 :Int64 $Bv.instant $Bv.doc("Absent if the group has no provisioning key.");
  keyHash @3 :Text $Bv.internal;
  authority @4 :Text $Bv.doc("The CA certificates, as PEM. Empty if there are none.");
  removed @5 :Bool $Bv.tombstone;
}

struct Put { name @0 :Text $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Freezers\""); }
struct SetKey {
  hash @0 :Text $Bv.minLength(64) $Bv.maxLength(64) $Bv.pattern("[0-9a-f]{64}") $Bv.doc("The SHA-256 of the whole key.")
      $Bv.example("\"9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08\"");
}
struct RevokeKey {}
struct SetAuthority {
  certificates @0 :Text $Bv.maxLength(16384) $Bv.example("\"\"")
      $Bv.doc("PEM certificates of the CAs that directly sign the devices' certificates, without private keys. Text around them is ignored. Empty for none.");
}
struct Remove {}

const groupUnknown :Bv.Rejection = (code = "device_group_unknown", why = "There is no such device group.");
const groupInvalid :Bv.Rejection = (code = "device_group_invalid", why = "The ID has more than 100 bytes.");
const authorityInvalid :Bv.Rejection = (code = "device_authority_invalid", why = "The text has a private key, a damaged certificate or no certificate.");
const groupNotEmpty :Bv.Rejection = (code = "device_group_not_empty", why = "The group still has devices.");

struct Command {
  union {
    put @0 :Put $Bv.scope("devices:manage") $Bv.doc("Creates or renames the group.")
        $Bv.rejects([.groupInvalid]) $Bv.route(method = "PUT", path = "/api/bv/device-groups/{id}");
    setKey @1 :SetKey $Bv.scope("devices:manage")
        $Bv.doc("Replaces the provisioning key with one that was generated elsewhere. POST /api/bv/device-groups/{id}/key generates one.")
        $Bv.rejects([.groupUnknown]) $Bv.route(method = "PUT", path = "/api/bv/device-groups/{id}/key-hash");
    revokeKey @2 :RevokeKey $Bv.scope("devices:manage") $Bv.doc("Revokes the provisioning key. Tokens that it issued stay valid.")
        $Bv.rejects([.groupUnknown]) $Bv.route(method = "DELETE", path = "/api/bv/device-groups/{id}/key");
    setAuthority @3 :SetAuthority $Bv.scope("devices:manage") $Bv.doc("Replaces the group's CAs, and closes the connections that use their certificates.")
        $Bv.rejects([.groupUnknown, .authorityInvalid]) $Bv.route(method = "PUT", path = "/api/bv/device-groups/{id}/authority");
    remove @4 :Remove $Bv.scope("devices:manage") $Bv.doc("Removes an empty group.")
        $Bv.rejects([.groupUnknown, .groupNotEmpty]) $Bv.route(method = "DELETE", path = "/api/bv/device-groups/{id}");
  }
}

struct Created { name @0 :Text; at @1 :Int64 $Bv.instant; }
struct Renamed { name @0 :Text; }
struct KeySet { hash @0 :Text $Bv.internal; at @1 :Int64 $Bv.instant; }
struct KeyRevoked {}
struct AuthoritySet { certificates @0 :Text; }
struct Removed {}

struct Event {
  union {
    created @0 :Created;
    renamed @1 :Renamed;
    keySet @2 :KeySet;
    keyRevoked @3 :KeyRevoked;
    authoritySet @4 :AuthoritySet;
    removed @5 :Removed;
  }
}
