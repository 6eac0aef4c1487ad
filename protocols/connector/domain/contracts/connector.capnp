# The durable state of a connection to a message broker (docs/api/connectors.md). The config file declares it. An
# outgoing connector's queue is the journal: it stores only a cursor, the entities that await a retry, and dead letters.
# An incoming Kafka connector stores its position in each partition.
@0xd3a41c7be85f2096;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::connectors::connector::wire");
$Bv.aggregate(name = "bv_connector", domain = "connectors");

enum BvConnectorDirection { outgoing @0; incoming @1; }

struct BvConnectorProblem {
  code @0 :Text $Bv.maxLength(100) $Bv.doc("Stable and machine-readable.");
  message @1 :Text $Bv.maxLength(500);
  node @2 :Text $Bv.maxLength(200) $Bv.doc("The node that reported it.");
  since @3 :Int64 $Bv.instant;
}

struct Subscription {
  type @0 :Text;
  ordinals @1 :List(UInt16) $Bv.doc("Empty for all events of the type.");
}

struct Declaration $Bv.doc("What the config file says about a connector.") {
  direction @0 :BvConnectorDirection;
  target @1 :Text $Bv.doc("The topic, exchange or queue.");
  events @2 :List(Text) $Bv.doc("The event filter of an outgoing connector.");
  tenant @3 :Text $Bv.doc("The tenant whose events are sent, or * for all.");
  subscriptions @4 :List(Subscription) $Bv.internal;
}

struct Retry $Bv.doc("An entity whose events are queued behind a failed delivery.") {
  entity @0 :Text $Bv.doc("TENANT/TYPE/ID.");
  version @1 :UInt64 $Bv.doc("Version of the first undelivered event.");
  lastVersion @2 :UInt64 $Bv.doc("Version of the last queued event.");
  failures @3 :UInt32;
  nextAt @4 :Int64 $Bv.instant;
  shard @5 :UInt16 $Bv.internal;
  offset @6 :UInt64 $Bv.internal;  # at or before the first undelivered event
}

struct Progress {
  cursor @0 :Text $Bv.doc("Each event up to this cursor was delivered, is queued for a retry or is a dead letter. Empty before delivery starts.");
  endCursor @1 :Text $Bv.doc("Where a replay ends.");
  retries @2 :List(Retry);
}

struct DeadLetter $Bv.doc("An event that the broker has rejected.") {
  id @0 :Text $Bv.doc("The event ID.");
  type @1 :Text;
  entity @2 :Text $Bv.doc("TENANT/TYPE/ID.");
  version @3 :UInt64;
  reason @4 :Text;
  at @5 :Int64 $Bv.instant $Bv.doc("When it was last rejected.");
}

struct ReplayWindow {
  after @0 :Text;
  since @1 :Int64 $Bv.instant;
  before @2 :Int64 $Bv.instant;
  onlyDeadLetters @3 :Bool;
  ids @4 :List(Text) $Bv.doc("The selected dead letters; empty for all.");
}

enum PartitionStart { offset @0; oldest @1; end @2; }

struct PartitionStop $Bv.doc("Why a partition's position is lost, and which offsets the broker had then.") {
  reason @0 :Text;
  oldestOffset @1 :Int64;
  endOffset @2 :Int64;
  at @3 :Int64 $Bv.instant;
}

struct Partition $Bv.doc("The position of an incoming connector in one partition of a Kafka topic.") {
  id @0 :Text $Bv.doc("TOPIC/NUMBER.");
  offset @1 :Int64 $Bv.doc("Each record before this offset was applied, is a dead letter or was skipped by a seek.");
  start @2 :PartitionStart $Bv.doc("Where reading continues. After a seek, it is oldest or end until a node has looked up that offset.");
  stop @3 :PartitionStop $Bv.optional $Bv.doc("Present while the partition waits for a seek.");
  epoch @4 :UInt64 $Bv.internal;  # the number of seeks
  lastOffset @5 :Int64 $Bv.internal;  # of the last finished record; -1 if none is known
  lastFingerprint @6 :UInt64 $Bv.internal;
}

struct State $Bv.doc("A connector and its progress. GET /api/bv/connectors also shows its lag.")
    $Bv.route(method = "GET", path = "/api/bv/connectors/{id}") $Bv.scope("bv_connector:read")
    $Bv.grants(role = "staff", scopes = ["bv_connector:read"]) {
  declaration @0 :Declaration;
  paused @1 :Bool;
  problem @2 :BvConnectorProblem $Bv.optional $Bv.doc("Present while the connector cannot work.");
  undeclaredAt @3 :Int64 $Bv.instant $Bv.doc("Present if the config file no longer has the connector. Retention waits for seven more days.");
  startAt @4 :Int64 $Bv.instant $Bv.doc("Delivery started with the events of this time. Absent if it started at the beginning of the log.");
  live @5 :Progress;
  replay @6 :ReplayWindow $Bv.optional $Bv.doc("Present while a replay is running.");
  replayed @7 :Progress;
  deadLetters @8 :List(DeadLetter) $Bv.key("id") $Bv.doc("Of an outgoing connector. Delivery stops while there are 1,000.");
  delivered @9 :UInt64 $Bv.doc("Events that the broker has confirmed, or incoming records that were committed.");
  failed @10 :UInt64 $Bv.doc("Events that the broker has rejected, or incoming records that became dead letters.");
  lastLoss @11 :Text $Bv.doc("The events that retention last deleted before delivery, if any.");
  round @12 :UInt64 $Bv.internal;
  removed @13 :Bool $Bv.tombstone;
  partitions @14 :List(Partition) $Bv.key("id") $Bv.doc("Of an incoming Kafka connector.");
}

struct Pause {}
struct Resume {}
struct Replay {
  after @0 :Text $Bv.optional $Bv.maxLength(4096) $Bv.doc("A cursor from the connector or from /api/events.");
  since @1 :Int64 $Bv.instant $Bv.doc("Only events at or after this time.");
  before @2 :Int64 $Bv.instant $Bv.doc("Only events before this time.");
  fromBeginning @3 :Bool $Bv.example("true") $Bv.doc("Starts with the oldest retained event, unless after or since is given.");
}
struct CancelReplay {}
struct ReplayDeadLetters {
  ids @0 :List(Text) $Bv.optional $Bv.ifAbsent("all dead letters") $Bv.minLength(1) $Bv.maxLength(1000) $Bv.example("[\"3-1041\"]");
}
struct DiscardDeadLetters {
  ids @0 :List(Text) $Bv.optional $Bv.ifAbsent("all dead letters") $Bv.minLength(1) $Bv.maxLength(1000) $Bv.example("[\"3-1041\"]");
}
struct Remove {}
struct Seek {
  partition @0 :Text $Bv.optional $Bv.ifAbsent("all stopped partitions") $Bv.maxLength(260) $Bv.example("\"commands/3\"") $Bv.doc("TOPIC/NUMBER.");
  to @1 :Text $Bv.pattern("oldest|end|[0-9]{1,18}") $Bv.example("\"oldest\"") $Bv.doc("oldest, end, or the offset of the next record to apply.");
}

struct Declare {
  declaration @0 :Declaration;
  startAt @1 :Int64 $Bv.instant $Bv.doc("Ignored if the connector already has a position.");
  onlyIfNew @2 :Bool;
}
struct Undeclare {}
struct Report $Bv.doc("The delivery worker's progress since its last report.") {
  round @0 :UInt64 $Bv.doc("The round of the state that this report is based on.");
  live @1 :Progress;
  replayed @2 :Progress $Bv.optional $Bv.doc("Absent if no replay is running.");
  delivered @3 :UInt64;
  failed @4 :UInt64;
  recovered @5 :List(Text) $Bv.doc("IDs of dead letters that have now been delivered.");
  deadLetters @6 :List(DeadLetter);
  loss @7 :Text;
}
struct Count { committed @0 :UInt64; deadLetters @1 :UInt64; }
struct SetProblem { problem @0 :BvConnectorProblem $Bv.optional; }
struct StorePositions { partitions @0 :List(Partition); }

const connectorUnknown :Bv.Rejection = (code = "connector_unknown", why = "There is no such connector.");
const connectorIncoming :Bv.Rejection = (code = "connector_incoming", why = "An incoming connector's records and dead letters are in the broker.");
const connectorDeclared :Bv.Rejection = (code = "connector_declared", why = "The config file still has this connector.");
const badCursor :Bv.Rejection = (code = "bad_cursor", why = "The cursor does not belong to this event log.");
const replayUnbounded :Bv.Rejection = (code = "replay_unbounded", why = "A replay requires one of after, since and fromBeginning.");
const replayRunning :Bv.Rejection = (code = "replay_running", why = "Another replay is running. Wait for it, or cancel it.");
const windowEmpty :Bv.Rejection = (code = "window_empty", why = "The window ends before it begins.");
const deadLetterUnknown :Bv.Rejection = (code = "dead_letter_unknown", why = "The connector has no dead letter with this ID.");
const partitionUnknown :Bv.Rejection = (code = "partition_unknown", why = "The connector has no position in this partition, or no stopped partition.");
const partitionRequired :Bv.Rejection = (code = "partition_required", why = "An offset applies to one partition, which must be named.");
const reportStale :Bv.Rejection = (code = "report_stale", why = "Another delivery worker has reported, or delivery was restarted.");

struct Command {
  union {
    pause @0 :Pause $Bv.scope("bv_connector:manage") $Bv.doc("Stops sending or consuming. Nothing is lost.")
        $Bv.rejects([.connectorUnknown]) $Bv.route(method = "POST", path = "/api/bv/connectors/{id}/pause");
    resume @1 :Resume $Bv.scope("bv_connector:manage") $Bv.doc("Resumes a paused connector. Pending retries are attempted now.")
        $Bv.rejects([.connectorUnknown]) $Bv.route(method = "POST", path = "/api/bv/connectors/{id}/resume");
    replay @2 :Replay $Bv.scope("bv_connector:manage") $Bv.doc("Resends past events alongside new ones.")
        $Bv.rejects([.connectorUnknown, .connectorIncoming, .badCursor, .replayUnbounded, .replayRunning, .windowEmpty])
        $Bv.route(method = "POST", path = "/api/bv/connectors/{id}/replay", success = 202);
    cancelReplay @3 :CancelReplay $Bv.scope("bv_connector:manage") $Bv.doc("Stops the running replay, if there is one.")
        $Bv.rejects([.connectorUnknown]) $Bv.route(method = "DELETE", path = "/api/bv/connectors/{id}/replay");
    replayDeadLetters @4 :ReplayDeadLetters $Bv.scope("bv_connector:manage") $Bv.doc("Resends dead letters. Those that are delivered leave the list.")
        $Bv.rejects([.connectorUnknown, .connectorIncoming, .deadLetterUnknown, .replayRunning])
        $Bv.route(method = "POST", path = "/api/bv/connectors/{id}/dead-letters/replay", success = 202);
    discardDeadLetters @5 :DiscardDeadLetters $Bv.scope("bv_connector:manage") $Bv.doc("Removes dead letters without sending them.")
        $Bv.rejects([.connectorUnknown, .connectorIncoming, .deadLetterUnknown])
        $Bv.route(method = "POST", path = "/api/bv/connectors/{id}/dead-letters/discard");
    remove @6 :Remove $Bv.scope("bv_connector:manage") $Bv.doc("Deletes the position of a connector that the config file no longer has.")
        $Bv.rejects([.connectorUnknown, .connectorDeclared]) $Bv.route(method = "DELETE", path = "/api/bv/connectors/{id}");
    declare @7 :Declare $Bv.internal $Bv.doc("Sent by a node whose config file has the connector.");
    undeclare @8 :Undeclare $Bv.internal $Bv.doc("Sent by the shard's leader if its config file lacks the connector.") $Bv.rejects([.connectorUnknown]);
    report @9 :Report $Bv.internal $Bv.doc("Sent by the node that delivers.") $Bv.rejects([.connectorUnknown, .reportStale]);
    count @10 :Count $Bv.internal $Bv.doc("Sent by each node that consumes.") $Bv.rejects([.connectorUnknown]);
    setProblem @11 :SetProblem $Bv.internal $Bv.doc("Sent by a node when its problem starts, changes or ends.") $Bv.rejects([.connectorUnknown]);
    seek @12 :Seek $Bv.scope("bv_connector:manage") $Bv.doc("Moves an incoming Kafka connector's position, and resumes a stopped partition there.")
        $Bv.rejects([.connectorUnknown, .partitionUnknown, .partitionRequired]) $Bv.route(method = "POST", path = "/api/bv/connectors/{id}/seek");
    storePositions @13 :StorePositions $Bv.internal $Bv.doc("Sent by the node that consumes these partitions.") $Bv.rejects([.connectorUnknown]);
  }
}

struct Declared { declaration @0 :Declaration; startAt @1 :Int64 $Bv.instant; }
struct Undeclared { at @0 :Int64 $Bv.instant; }
struct Paused {}
struct Resumed {}
struct ReplayStarted { window @0 :ReplayWindow; }
struct ReplayCancelled {}
struct DeadLettersDiscarded { ids @0 :List(Text); }
struct Removed {}
struct Progressed { report @0 :Report; }
struct Counted { committed @0 :UInt64; deadLetters @1 :UInt64; }
struct ProblemChanged { problem @0 :BvConnectorProblem $Bv.optional; }
struct PositionsMoved { partitions @0 :List(Partition); }
struct PositionsStored { partitions @0 :List(Partition); }

struct Event {
  union {
    declared @0 :Declared;
    undeclared @1 :Undeclared;
    paused @2 :Paused;
    resumed @3 :Resumed;
    replayStarted @4 :ReplayStarted;
    replayCancelled @5 :ReplayCancelled;
    deadLettersDiscarded @6 :DeadLettersDiscarded;
    removed @7 :Removed;
    progressed @8 :Progressed;
    counted @9 :Counted;
    problemChanged @10 :ProblemChanged;
    positionsMoved @11 :PositionsMoved;
    positionsStored @12 :PositionsStored;
  }
}
