# A device: its entry in the registry, its tokens and its twin. Its principal is `bv_device:` followed by its ID.
#
# The twin has two JSON objects. The device writes `reported`, and applications write `desired`. Each has a version,
# which starts at 1, grows with each change and is not reset when a device is removed and registered again.
@0x9e531f0928340b60;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::devices::device::wire");
$Bv.aggregate(name = "bv_device", domain = "devices");

struct Token {
  id @0 :Text;
  createdAt @1 :Int64 $Bv.instant;
  hash @2 :Text $Bv.internal;
}

struct TwinSection {
  json @0 :Text $Bv.doc("A JSON object of at most 8 KiB, with sorted keys.");
  version @1 :UInt64;
  changedAt @2 :Int64 $Bv.instant;
}

struct State $Bv.doc("The device and its twin.")
    $Bv.route(method = "GET", path = "/api/bv/devices/{id}") $Bv.scope("devices:read")
    $Bv.grants(role = "device", scopes = ["devices:read", "devices:report", "mqtt:connect", "mqtt:publish", "mqtt:subscribe"])
    $Bv.grants(role = "device_gateway", scopes = ["devices:read:any", "devices:report:any", "mqtt:connect", "mqtt:publish:any", "mqtt:subscribe:any"])
    $Bv.grants(role = "staff", scopes = ["devices:read:any", "devices:write:any", "mqtt:inspect"]) {
  principal @0 :Text $Bv.owner $Bv.doc("The principal that the device's credentials act as.");
  name @1 :Text;
  group @2 :Text $Bv.doc("Empty if the device is in no group.");
  tags @3 :List(Text);
  disabled @4 :Bool $Bv.doc("Its credentials are rejected, and its rules are not evaluated.");
  registeredAt @5 :Int64 $Bv.instant;
  tokens @6 :List(Token) $Bv.key("id");
  reported @7 :TwinSection;
  desired @8 :TwinSection;
  delta @9 :Text $Bv.doc("A JSON object: the desired properties that differ from the reported ones.");
  removed @10 :Bool $Bv.tombstone;
  provisionable @11 :Bool $Bv.doc("The group's provisioning key can get a token for it. False once it has had a credential.");
  removedAt @12 :Int64 $Bv.instant $Bv.doc("When a device with this ID was last removed. Older certificates are rejected.");
  generation @13 :UInt32 $Bv.internal;  # how often a device with this ID was removed
}

struct Put {
  name @0 :Text $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Freezer 1\"");
  group @1 :Text $Bv.maxLength(100) $Bv.example("\"\"") $Bv.doc("The ID of an existing group, or empty.");
  tags @2 :List(Text) $Bv.maxLength(16) $Bv.doc("Words for the search, of at most 50 bytes each.");
}
struct Enrol {
  group @0 :Text $Bv.minLength(1) $Bv.maxLength(100);
  name @1 :Text $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*");
  tokenHash @2 :Text $Bv.maxLength(64) $Bv.pattern("([0-9a-f]{64})?") $Bv.doc("Empty for a device with a certificate.");
  generation @3 :UInt32 $Bv.doc("The device's generation when its credential was derived or checked.");
}
struct AddToken {
  hash @0 :Text $Bv.minLength(64) $Bv.maxLength(64) $Bv.pattern("[0-9a-f]{64}") $Bv.doc("The SHA-256 of the whole token. Its first 16 digits become the token's ID.")
      $Bv.example("\"9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08\"");
}
struct RevokeToken { token @0 :Text $Bv.minLength(1) $Bv.maxLength(16) $Bv.example("\"9f86d081884c7d65\""); }
struct Disable {}
struct Enable {}
struct Remove {}
struct Report {
  patch @0 :Text $Bv.minLength(2) $Bv.maxLength(32768) $Bv.example("\"{\\\"firmware\\\":\\\"1.2\\\"}\"") $Bv.doc("A JSON merge patch (RFC 7396).");
  ifVersion @1 :UInt64 $Bv.doc("Rejects the patch unless the reported state has this version. 0 accepts any version.");
}
struct Desire {
  patch @0 :Text $Bv.minLength(2) $Bv.maxLength(32768) $Bv.example("\"{\\\"interval\\\":60}\"") $Bv.doc("A JSON merge patch (RFC 7396).");
  ifVersion @1 :UInt64 $Bv.doc("Rejects the patch unless the desired state has this version. 0 accepts any version.");
}

const deviceUnknown :Bv.Rejection = (code = "device_unknown", why = "No device is registered with this ID.");
const deviceInvalid :Bv.Rejection = (code = "device_invalid", why = "The ID has more than 100 bytes or contains `+` or `#`, or a tag is empty or too long.");
const deviceExists :Bv.Rejection = (code = "device_exists", why = "The device already had a credential, belongs to another group, or was disabled or removed.");
const groupUnknown :Bv.Rejection = (code = "device_group_unknown", why = "There is no such device group.");
const tooManyTokens :Bv.Rejection = (code = "too_many_device_tokens", why = "A device has at most 4 tokens.");
const tokenUnknown :Bv.Rejection = (code = "device_token_unknown", why = "The device has no token with this ID.");
const patchInvalid :Bv.Rejection = (code = "twin_patch_invalid", why = "The patch is not a JSON object, repeats a key or has more than 10 levels.");
const twinTooLarge :Bv.Rejection = (code = "twin_too_large", why = "The state would exceed 8 KiB.");
const twinChanged :Bv.Rejection = (code = "twin_version_mismatch", why = "The state does not have the version in `ifVersion`.");

struct Command {
  union {
    put @0 :Put $Bv.scope("devices:manage") $Bv.doc("Registers the device, or replaces its name, group and tags.")
        $Bv.rejects([.deviceInvalid, .groupUnknown]) $Bv.route(method = "PUT", path = "/api/bv/devices/{id}");
    enrol @1 :Enrol $Bv.internal $Bv.doc("Registers a device that presented its group's provisioning key or a certificate of its group's CA.")
        $Bv.rejects([.deviceInvalid, .deviceExists]);
    addToken @2 :AddToken $Bv.scope("devices:manage") $Bv.doc("Adds a token that was generated elsewhere. POST /api/bv/devices/{id}/tokens generates one.")
        $Bv.rejects([.deviceUnknown, .tooManyTokens]) $Bv.route(method = "POST", path = "/api/bv/devices/{id}/token-hashes");
    revokeToken @3 :RevokeToken $Bv.scope("devices:manage") $Bv.doc("Revokes a token and closes the device's connections.")
        $Bv.rejects([.deviceUnknown, .tokenUnknown]) $Bv.route(method = "DELETE", path = "/api/bv/devices/{id}/tokens/{token}");
    disable @4 :Disable $Bv.scope("devices:manage") $Bv.doc("Rejects the device's tokens and certificates, and closes its connections.")
        $Bv.rejects([.deviceUnknown]) $Bv.route(method = "POST", path = "/api/bv/devices/{id}/disable");
    enable @5 :Enable $Bv.scope("devices:manage") $Bv.doc("Accepts the device's credentials again.")
        $Bv.rejects([.deviceUnknown]) $Bv.route(method = "POST", path = "/api/bv/devices/{id}/enable");
    remove @6 :Remove $Bv.scope("devices:manage") $Bv.doc("Removes the device with its tokens and twin. It cannot register itself again.")
        $Bv.rejects([.deviceUnknown]) $Bv.route(method = "DELETE", path = "/api/bv/devices/{id}");
    report @7 :Report $Bv.scope("devices:report") $Bv.doc("Patches the reported state. No effect if nothing changes.")
        $Bv.rejects([.deviceUnknown, .patchInvalid, .twinTooLarge, .twinChanged]) $Bv.route(method = "POST", path = "/api/bv/devices/{id}/reported");
    desire @8 :Desire $Bv.scope("devices:write") $Bv.doc("Patches the desired state. No effect if nothing changes.")
        $Bv.rejects([.deviceUnknown, .patchInvalid, .twinTooLarge, .twinChanged]) $Bv.route(method = "POST", path = "/api/bv/devices/{id}/desired");
  }
}

struct Registered { principal @0 :Text; name @1 :Text; group @2 :Text; tags @3 :List(Text); at @4 :Int64 $Bv.instant; }
struct Described { name @0 :Text; tags @1 :List(Text); }
struct Moved { group @0 :Text; }
struct TokenAdded { token @0 :Token; }
struct TokenRevoked { token @0 :Text; }
struct Disabled {}
struct Enabled {}
struct Removed { at @0 :Int64 $Bv.instant; }
struct ReportedChanged { patch @0 :Text $Bv.doc("A JSON merge patch with only the changes."); version @1 :UInt64; at @2 :Int64 $Bv.instant; }
struct DesiredChanged { patch @0 :Text $Bv.doc("A JSON merge patch with only the changes."); version @1 :UInt64; at @2 :Int64 $Bv.instant; }
struct Certified {}

struct Event {
  union {
    registered @0 :Registered;
    described @1 :Described;
    moved @2 :Moved;
    tokenAdded @3 :TokenAdded;
    tokenRevoked @4 :TokenRevoked;
    disabled @5 :Disabled;
    enabled @6 :Enabled;
    removed @7 :Removed;
    reportedChanged @8 :ReportedChanged;
    desiredChanged @9 :DesiredChanged;
    certified @10 :Certified $Bv.doc("The device's first credential was a certificate.");
  }
}
