# An aggregate with a chain of replaced events, a timer and a deleting event.
@0xb1e7c0a1d5f0f061;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::test::purse::wire");
$Bv.aggregate(name = "purse", domain = "test", snapshotEvery = 10);

struct State {
  owner @0 :Text $Bv.owner;
  cents @1 :Int64;
  memo @2 :Text;
  remindAt @3 :Int64 $Bv.instant;
  closed @4 :Bool $Bv.tombstone;
}

# Emits the given events, so that a test can store any history.
struct Emit { events @0 :List(Event); }
struct Reject {}
struct Remind {}

struct Command {
  union {
    emit @0 :Emit;
    reject @1 :Reject $Bv.doc("Rejected with a message that quotes the memo.");
    remind @2 :Remind $Bv.internal $Bv.timer;
  }
}

struct EurosAdded { euros @0 :Int64; }
struct CentsAdded { cents @0 :Int64; }
struct Credited { cents @0 :Int64; currency @1 :Text; }
struct Noted { owner @0 :Text; memo @1 :Text; remindAt @2 :Int64 $Bv.instant; }
struct Closed {}

struct Event {
  union {
    eurosAdded @0 :EurosAdded $Bv.replacedBy("centsAdded");
    centsAdded @1 :CentsAdded $Bv.replacedBy("credited");
    noted @2 :Noted;
    closed @3 :Closed $Bv.deletes;
    credited @4 :Credited;
  }
}
