# A tenant's audit trail, bv_audit/trail: each entry has the hash of all before it (audit_chain.hpp).
@0xb8d41ff87f831126;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::identity::audit::wire");
$Bv.aggregate(name = "bv_audit", domain = "identity");

struct Entry {
  at @0 :Int64 $Bv.instant;
  who @1 :Text $Bv.doc("A principal, or \"bob by sam\" for impersonation; empty for the system.");
  action @2 :Text $Bv.doc("The action name used in policies, or an event type.");
  about @3 :Text;
  outcome @4 :Text $Bv.doc("ok, or the error code.");
  wire @5 :Text;
  network @6 :Text $Bv.doc("The client's IP address, without its last part.");
  detail @7 :Text;
}

struct State $Bv.doc("The head of the audit trail. Its events are the audit entries.") $Bv.scope("audit:read") {
  count @0 :UInt64;
  hash @1 :Text;
}

struct Append { entries @0 :List(Entry) $Bv.maxLength(500); }
struct NoteLoss { count @0 :UInt64; }

struct Command {
  union {
    append @0 :Append $Bv.internal;
    noteLoss @1 :NoteLoss $Bv.internal $Bv.doc("Records how many entries a node dropped because its buffer was full.");
  }
}

struct Noted { number @0 :UInt64; entry @1 :Entry; hash @2 :Text; }
struct Begun { tenant @0 :Text; }

struct Event {
  union {
    noted @0 :Noted;
    begun @1 :Begun;
  }
}
