# What anybody may know of a sale, and listen to: the sale's own events name its buyers. It has the sale's id.
@0xb1e7c0a1d5f05009;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::commerce::sale_ticker::wire");
$Bv.aggregate(name = "sale_ticker", domain = "ecommerce");

enum Phase {
  planned @0;
  running @1;
  over @2;
}

struct Standing {
  sku @0 :Text;
  price @1 :Money;
  from @2 :Int64 $Bv.instant;
  until @3 :Int64 $Bv.instant;
  quota @4 :UInt32;
  phase @5 :Phase;
  left @6 :UInt32 $Bv.doc("Of the quota, neither sold nor held.");
  number @7 :UInt64 $Bv.doc("A higher one is newer.");
}

struct State $Bv.doc("A sale as shoppers see it.")
    $Bv.route(method = "GET", path = "/api/sales/{id}/ticker") $Bv.scope("product:read") {
  sale @0 :Standing $Bv.optional;
}

struct Close { sale @0 :Standing; }

struct Command {
  union {
    show @0 :Standing $Bv.internal $Bv.doc("Without effect if something newer has been shown.");
    close @1 :Close $Bv.internal $Bv.doc("The same for the sale's end.");
  }
}

struct Planned { sale @0 :Standing; }
struct Started { sale @0 :Standing; }
struct Counted { sale @0 :Standing; }
struct Ended { sale @0 :Standing; }

struct Event {
  union {
    planned @0 :Planned;
    started @1 :Started;
    counted @2 :Counted $Bv.doc("Another number of units is left.");
    ended @3 :Ended;
  }
}
