# What the runtime itself keeps in the journal and in snapshots, besides the aggregates' own events and states.
@0xb1e7c0a1d5f04201;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::runtime::stored::wire");

struct Accepted {
  version @0 :UInt64 $Bv.doc("The entity's version after the command.");
  events @1 :List(UInt16) $Bv.doc("Ordinals in the contract's Event union.");
  payloads @2 :List(Data) $Bv.doc("The events themselves, if the sender asked for them; see receipt::payloads.");
}

struct Rejected {
  kind @0 :Text;
  code @1 :Text;
  message @2 :Text;
  context @3 :Text;
  retryAfterMs @4 :UInt32 $Bv.doc("How long a temporary rejection is valid; see refusal.hpp.");
}

# The first answer to a command, kept so that a retry gets it again.
struct Reply {
  union {
    accepted @0 :Accepted;
    rejected @1 :Rejected;
  }
}

struct Remembered {
  idHigh @0 :UInt64 $Bv.doc("XXH3-128 of the command ID.");
  idLow @1 :UInt64;
  bodyHash @2 :UInt64;
  at @3 :Int64 $Bv.instant;
  reply @4 :Data;
  fromClient @5 :Bool $Bv.doc("An idempotency key, and not the ID of a saga's or a reaction's command.");
}

struct EntitySnapshot {
  state @0 :Data $Bv.doc("Message of the contract's State.");
  commands @1 :List(Remembered) $Bv.doc("Oldest first.");
  revision @2 :UInt64 $Bv.doc("Revision of the rules that computed the state.");
  deleted @3 :Bool $Bv.doc("The entity is deleted, and the state is its tombstone.");
}

struct RuleRevision {
  type @0 :Text;
  revision @1 :UInt64;
  complete @2 :Bool $Bv.doc("False while some entities may still have timers from another revision.");
}

# The revisions that produced the timers in a shard's log. A type that is not listed has revision 0.
struct RuleRevisions {
  types @0 :List(RuleRevision);
}
