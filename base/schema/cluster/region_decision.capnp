# Whether a follower region is promoted. Its local cluster has one such entity, and no protocol serves it. An operation
# is either promoted or aborted, never both, so a fenced primary may accept writes again once it hears of the abort.
@0xb1e7c0a1d5f04452;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::runtime::region::decision::wire");
$Bv.aggregate(name = "bv_region", domain = "cluster");

struct State $Bv.scope("cluster:read") {
  promotion @0 :Data $Bv.doc("An encoded Promotion of region.capnp. Empty until one is decided.");
  abortedThrough @1 :UInt64 $Bv.doc("Operations with an ID up to this one cannot promote.");
}

struct Promote { operation @0 :UInt64; promotion @1 :Data $Bv.minLength(1); }
struct Abort { operation @0 :UInt64; }

struct Command {
  union {
    promote @0 :Promote $Bv.internal $Bv.doc("No effect after another promotion, or if the operation was aborted.");
    abort @1 :Abort $Bv.internal $Bv.doc("No effect after a promotion.");
  }
}

struct Promoted { promotion @0 :Data; }
struct Aborted { operation @0 :UInt64; }

struct Event {
  union {
    promoted @0 :Promoted;
    aborted @1 :Aborted;
  }
}
