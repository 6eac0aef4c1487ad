# The list of connectors.
@0xe7b2905d4c1a68f3;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Connector = import "/protocols/connector/domain/contracts/connector.capnp";

$Cxx.namespace("bv::connectors::bv_connectors::wire");

enum BvConnectorStatus { active @0; paused @1; failing @2; undeclared @3; }

struct BvConnectorRow {
  id @0 :Text;
  direction @1 :Connector.BvConnectorDirection;
  target @2 :Text $Bv.doc("The topic, exchange or queue.");
  events @3 :List(Text);
  status @4 :BvConnectorStatus;
  problem @5 :Connector.BvConnectorProblem $Bv.optional;
  delivered @6 :UInt64 $Bv.doc("Events that the broker has confirmed, or incoming records that were committed.");
  failed @7 :UInt64 $Bv.doc("Events that the broker has rejected, or incoming records that became dead letters.");
  retrying @8 :UInt32 $Bv.doc("Entities whose events are queued behind a failed delivery.");
  deadLetters @9 :UInt32 $Bv.doc("Events that wait to be replayed or discarded.");
  replaying @10 :Bool;
  cursor @11 :Text $Bv.doc("The position of an outgoing connector.");
  lagEvents @12 :UInt64 $Bv.doc("Log events of any type, from each shard's first undelivered event on. 0 if the connector has caught up.");
  oldestPendingAt @13 :Int64 $Bv.instant $Bv.doc("The time of the oldest undelivered event after the cursor.");
  declaration @14 :Connector.Declaration $Bv.internal;
  stoppedPartitions @15 :UInt32 $Bv.doc("Partitions of an incoming connector that have lost their position and wait for a seek.");
}

struct ListBvConnectors $Bv.doc("All connectors, with their lag.")
    $Bv.route(method = "GET", path = "/api/bv/connectors") $Bv.scope("bv_connector:read") $Bv.answers("BvConnectorList") {}

struct BvConnectorList {
  items @0 :List(BvConnectorRow);
  lag @1 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}
