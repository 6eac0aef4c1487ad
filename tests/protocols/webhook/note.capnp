# What the courier's tests send: an aggregate without rules.
@0xff05394e89ae0733;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::webhook::test::note::wire");
$Bv.aggregate(name = "note", domain = "test");

struct State { pages @0 :UInt32; }

struct Jot {}
struct Fold {}
struct Command {
  union {
    jot @0 :Jot;
    fold @1 :Fold;
  }
}

struct Written { text @0 :Text $Bv.personal; hidden @1 :Text $Bv.internal; token @2 :Text $Bv.secret; }
struct Folded {}
struct Event {
  union {
    written @0 :Written;
    folded @1 :Folded;
  }
}
