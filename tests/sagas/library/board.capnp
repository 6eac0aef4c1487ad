# A notice board, for the tests of the public API.
@0xe7a1c0de00004001;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::test::board::wire");
$Bv.aggregate(name = "board", domain = "test");

struct State { count @0 :UInt32; }

struct Pin { text @0 :Text; }
struct Typing { topic @0 :Text; }
struct Command {
  union {
    pin @0 :Pin;
    typing @1 :Typing $Bv.signal(5);
  }
}

struct Pinned { text @0 :Text; }
struct Cleared {}
struct Event {
  union {
    pinned @0 :Pinned;
    cleared @1 :Cleared;
  }
}

struct Notice { text @0 :Text; author @1 :Text; }

struct ListNotices $Bv.route(method = "GET", path = "/api/notices") $Bv.scope("board:read") $Bv.answers("NoticePage") {
  board @0 :Text;
  limit @1 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000);
  descending @3 :Bool;
  containing @4 :Text;
}
struct NoticePage { items @0 :List(Notice); nextCursor @1 :Text $Bv.optional; lag @2 :UInt64; }

struct CountRequests $Bv.route(method = "GET", path = "/api/requests") $Bv.scope("board:read") $Bv.answers("RequestCount") {}
struct RequestCount { count @0 :UInt32; lag @1 :UInt64; }
