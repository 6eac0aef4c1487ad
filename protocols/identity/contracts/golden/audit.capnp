# A tenant's audit trail, bv_audit/trail: each entry has the hash of all before it (audit_chain.hpp).
@0xb8d41ff87f831126;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::identity::audit::wire");
$Bv.aggregate(name = "bv_audit", domain = "identity");

struct Entry {
  at @0 :Int64 $Bv.instant;
  who @1 :Text $Bv.doc("A principal, or \"bob by sam\"; empty: the system.");
  action @2 :Text $Bv.doc("As policies name it, or the type of an event.");
  about @3 :Text;
  outcome @4 :Text $Bv.doc("ok, or the code of the refusal.");
  wire @5 :Text;
  network @6 :Text $Bv.doc("Where it came from, without the last part of the address.");
  detail @7 :Text;
}

struct State $Bv.doc("The end of the audit trail; its events are the entries.") $Bv.scope("audit:read") {
  count @0 :UInt64;
  hash @1 :Text;
}

struct Append { entries @0 :List(Entry) $Bv.maxLength(500); }
struct NoteLoss { count @0 :UInt64; }

struct Command {
  union {
    append @0 :Append $Bv.internal;
    noteLoss @1 :NoteLoss $Bv.internal $Bv.doc("A node had no room for so many entries.");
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
