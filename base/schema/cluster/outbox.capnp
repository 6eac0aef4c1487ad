# Mergeable commands on their way to the primary region (runtime/region/merge). The aggregate has one entity, in a
# follower's local cluster, and no protocol serves it.
@0x884bed085959140b;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::runtime::outbox::wire");
$Bv.aggregate(name = "bv_outbox", domain = "cluster");

struct DecidedEvent {
  ordinal @0 :UInt16;
  payload @1 :Data;
}

# The body of a command that appends events which were decided elsewhere (entities/decided_events.hpp).
struct DecidedEvents {
  events @0 :List(DecidedEvent);
}

struct ImportRecord {
  entity @0 :Text;
  events @1 :List(DecidedEvent);
  at @2 :Int64 $Bv.instant;
  principal @3 :Text;
  trace @4 :Text;
  correlation @5 :Text;
}

struct Backlog {
  records @0 :List(ImportRecord);
}

struct State $Bv.scope("cluster:read") {
  through @0 :UInt64;
}

struct Confirm {
  through @0 :UInt64 $Bv.doc("An offset of the local log.");
  mirrorTime @1 :Int64 $Bv.instant $Bv.doc("A mirror that has applied this time has the imports.");
}
struct Reserved {}

struct Command {
  union {
    confirm @0 :Confirm $Bv.internal $Bv.doc("The primary has all events up to an offset.");
    reserved @1 :Reserved $Bv.internal $Bv.doc("No effect. A union needs two members.");
  }
}

struct Confirmed { through @0 :UInt64; mirrorTime @1 :Int64 $Bv.instant; }

struct Event {
  union {
    confirmed @0 :Confirmed;
    reserved @1 :Reserved;
  }
}
