# Operators' requests to resume a stopped read model. There is one entity for each read model, and no protocol serves it.
@0x8d9ed4e18908b1cd;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::runtime::resumptions::wire");
$Bv.aggregate(name = "bv_read_model", domain = "cluster");

struct State $Bv.scope("cluster:read") {
  skippedEvents @0 :UInt64;
}

struct Retry {}
struct Skip { shard @0 :UInt16; offset @1 :UInt64; }

struct Command {
  union {
    retry @0 :Retry $Bv.internal $Bv.doc("Applies the failed event again.");
    skip @1 :Skip $Bv.internal $Bv.doc("Skips the event whenever it fails.");
  }
}

struct Retried {}
struct Skipped { shard @0 :UInt16; offset @1 :UInt64; }

struct Event {
  union {
    retried @0 :Retried;
    skipped @1 :Skipped;
  }
}
