# An aggregate that is as large as it is told to be, and does next to nothing: what is measured is the platform.
@0xb1e7c0a1d5f0f0b1;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::bench::ballast::wire");
$Bv.aggregate(name = "ballast", domain = "bench");

struct State {
  load @0 :Data;
  knocks @1 :UInt64;
}

struct Take { load @0 :Data; }
struct Knock {}

struct Command {
  union {
    take @0 :Take $Bv.doc("Stores this payload.");
    knock @1 :Knock $Bv.doc("Increments the counter.");
  }
}

struct Taken { load @0 :Data; }
struct Knocked {}

struct Event {
  union {
    taken @0 :Taken;
    knocked @1 :Knocked;
  }
}
