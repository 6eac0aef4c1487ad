# Names that the protocols have for their own, shapes that they lack, and docs that would like to be code.
@0xb1e7c0a1d5f0f0b1;

using Bv = import "/protocols/schema/bv.capnp";

$Bv.aggregate(name = "query", domain = "3rd");

enum Truth { true @0; null @1; unspecified @2; }

struct Nothing {}
struct Tree { leaves @0 :List(Leaf); }
struct Leaf { truth @0 :Truth = null; }
struct Inner { union { nothing @0 :Nothing; leaf @1 :Leaf; } }
struct Outer { union { inner @0 :Inner; kind @1 :Tree; } }

struct State $Bv.doc("\"\"\" </pre><script>alert(1)</script>\n*/ message X {}") {
  id @0 :UInt8;
  version @1 :Text $Bv.refers("query");
  query @2 :Text $Bv.refers("no_such_type");
  requestId @3 :Text;
  outer @4 :Outer $Bv.optional;
  truths @5 :List(Truth) $Bv.optional;
}

struct GetState {
  id @0 :UInt8;
  version @1 :Text;
  requestId @2 :Text;
  outer @3 :Outer $Bv.optional;
  truths @4 :List(Truth) $Bv.optional;
}

const other :Bv.Rejection = (code = "other", why = "<b>Not</b> the platform's.");

struct Command { union { getState @0 :GetState $Bv.rejects([.other]); history @1 :Nothing; } }

struct EventItem { at @0 :Text; }
struct Event { union { cursor @0 :EventItem; envelope @1 :Nothing; } }
