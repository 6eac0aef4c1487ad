# One partition of a tenant's MQTT broker: its sessions and the order of its messages (docs/adr/0030-mqtt-broker.md).
@0xa504d5c694b70764;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::mqtt::broker::wire");
$Bv.aggregate(name = "bv_broker", domain = "mqtt");

struct Message {
  topic @0 :Text;
  payload @1 :Data;
  properties @2 :Data;        # forwarded MQTT 5 properties, encoded as in the packet
  qos @3 :UInt8;
  retain @4 :Bool;
  lifetimeSeconds @5 :UInt32; # 0: it does not expire
}

struct Sequenced {
  message @0 :Message;
  sequence @1 :UInt64;        # counts the partition's stored messages (rules/partitions.hpp)
  at @2 :Int64 $Bv.instant;
  sender @3 :UInt64;          # a session's number; 0 for none
  quota @4 :Text;             # of a retained message: as in its sender's session
}

struct Will {
  message @0 :Message;
  delaySeconds @1 :UInt32;
  served @2 :Bool;            # a topic service also takes it
}

struct Subscription {
  filter @0 :Text;
  qos @1 :UInt8;
  noLocal @2 :Bool;
  retainAsPublished @3 :Bool;
  identifier @4 :UInt32;
  since @5 :UInt64;           # it receives the messages after this sequence number
  retainedThrough @6 :UInt64; # retained messages up to this sequence number are still to be sent; 0 for none
  retainedAfter @7 :Text;     # the last topic whose retained message was sent
  served @8 :Bool;            # a topic service supplies its messages
  position @9 :Text;          # where that service continues
}

struct Delivery {
  # A message that has a packet identifier and is not yet acknowledged.
  sequence @0 :UInt64;
  packetId @1 :UInt16;
  qos @2 :UInt8;
  retain @3 :Bool;
  released @4 :Bool;          # PUBREC was received
  identifiers @5 :List(UInt32);
  group @6 :Text;             # the shared subscription that it came from
  retainedTopic @7 :Text;     # set if it came from the retained messages of the state
  spilled @8 :Bool;           # its message is in the session's stored queue
}

struct Entry { message @0 :Sequenced; delivery @1 :Delivery; }

struct Session {
  number @0 :UInt64;
  epoch @1 :UInt64;           # of its latest connection; operations of earlier ones are rejected
  lease @2 :UInt64;           # of the node that has its connection; 0 while it is disconnected
  clientId @3 :Text;
  principal @4 :Text;
  address @5 :Text;
  persistent @6 :Bool;        # it may outlive a connection, so its deliveries are stored
  expirySeconds @7 :UInt32;
  receiveMax @8 :UInt16;
  changedAt @9 :Int64 $Bv.instant;  # when it last connected or disconnected
  takeovers @10 :UInt16;      # in quick succession, from different addresses
  will @11 :Will $Bv.optional;
  subscriptions @12 :List(Subscription) $Bv.key("filter");
  cursor @13 :UInt64;         # queued messages up to this sequence number have become deliveries
  deliveries @14 :List(Delivery);
  lastPacketId @15 :UInt16;
  unreleased @16 :List(UInt16);  # packet identifiers of received QoS 2 messages, until PUBREL
  qos2Count @17 :UInt64;      # of the recorded QoS 2 messages that only a topic service received
  quota @18 :Text;            # the principal whose quota it counts towards; empty for none
  replacesLost @19 :Bool;     # its client may not know yet that its session was discarded
  generation @20 :UInt32;     # as in Open
  diverted @21 :Bool;         # its messages after `queuedThrough` go to its stored queue
  queuedThrough @22 :UInt64;
  hasCompanion @23 :Bool;     # a session in the main partition has its shared subscriptions
  companionOf @24 :UInt64;    # the number of that session; 0 unless this is its companion
  companionEpoch @25 :UInt64; # as in Open
}

struct Group {
  # A shared subscription.
  filter @0 :Text;
  cursor @1 :UInt64;          # messages up to this sequence number were assigned to members
  returned @2 :List(UInt64);  # of those, the ones whose member left before acknowledging them
  diverted @3 :Bool;          # as in Session
  queuedThrough @4 :UInt64;
}

struct Lease {
  id @0 :UInt64;
  node @1 :Text;
  batch @2 :UInt64;           # the number of its last applied batch
  expiresAt @3 :Int64 $Bv.instant;
}

struct Checkpoint {
  # No queue or delivery needs a message up to this sequence number, or an event up to this offset of the shard.
  sequence @0 :UInt64;
  offset @1 :UInt64;
}

struct Sweep {
  # Writes all rows to the log again, so that retention can drop the events before it.
  startedAt @0 :Int64 $Bv.instant;
  version @1 :UInt64;         # of the entity when it started
  running @2 :Bool;
  after @3 :Data;             # the last key that it has written
  steppedAt @4 :Int64 $Bv.instant;
}

struct RowState {
  # What a partition knows about its rows (rules/row_keys.hpp).
  change @0 :UInt64;          # the number of the last RowsChanged
  routeChange @1 :UInt64;     # and of the last RoutesChanged
  sizeBytes @2 :UInt64;
  writtenBytes @3 :UInt64;    # since the last sweep
  sessions @4 :UInt64;
  retained @5 :UInt64;
  readers @6 :UInt64;         # of all streams
  queuedBytes @7 :UInt64;
  lastStream @8 :UInt64;
  dueAt @9 :Int64 $Bv.instant;  # no row is due earlier; 0 for none
  unindexedAfter @10 :UInt64; # the sessions with numbers in this range predate the rows, and have no routes yet
  unindexedThrough @11 :UInt64;
  queueBytes @12 :UInt64;     # the limits of the latest batch
  queueAgeSeconds @13 :UInt32;
  sweep @14 :Sweep;
  releasedVersion @15 :UInt64;  # that of the last complete sweep
}

struct State $Bv.doc("A partition of a tenant's MQTT broker. The first has the ID main, and the others 1, 2 and so on.") $Bv.scope("mqtt:inspect") {
  sequence @0 :UInt64 $Bv.doc("The number of messages that were written to the journal.");
  epoch @1 :UInt64 $Bv.internal;
  checkpoint @2 :Checkpoint $Bv.internal;
  leases @3 :List(Lease) $Bv.internal;
  sessions @4 :List(Session) $Bv.internal;
  groups @5 :List(Group) $Bv.internal;
  retained @6 :List(Sequenced) $Bv.internal;
  servedWills @7 :List(Sequenced) $Bv.internal;  # published, and not yet taken by their topic service
  partitions @8 :UInt16 $Bv.doc("The number of the tenant's partitions, as far as this one knows. 0 stands for 1.");
  earlierPartitions @9 :List(UInt16) $Bv.internal;  # of main: the earlier numbers under which sessions were created
  partition @10 :UInt16 $Bv.internal;
  rows @11 :RowState $Bv.optional $Bv.internal;     # absent below feature level 7
  relayed @12 :List(UInt64) $Bv.internal;           # by partition: the last of its messages that this one has received
  lastRetained @13 :UInt64 $Bv.internal;            # the last of its own messages with the retain flag
}

struct Open {
  clientId @0 :Text;
  principal @1 :Text;
  address @2 :Text;
  cleanStart @3 :Bool;
  mayReplace @4 :Bool;        # the session of another principal
  expirySeconds @5 :UInt32;
  receiveMax @6 :UInt16;
  will @7 :Will $Bv.optional;
  quota @8 :Text;
  generation @9 :UInt32;      # of the principal; it grows when the name passes to another device
  partitions @10 :UInt16;     # as the node knows it
  resumesOnly @11 :Bool;      # a new session belongs in another partition
  companionOf @12 :UInt64;
  companionEpoch @13 :UInt64; # of that session's partition; an older connection cannot take the companion over
}
struct Close { keepWill @0 :Bool; expirySeconds @1 :UInt32; }
struct Send {
  message @0 :Message;        # with an empty topic, only the packet identifier is recorded
  packetId @1 :UInt16;        # of a QoS 2 message
  strict @2 :Bool;            # a message that cannot be retained is rejected instead of only delivered
  quota @3 :Text;             # of a retained message that is relayed
}
struct Release { packetId @0 :UInt16; }
struct AddSubscription { subscription @0 :Subscription; retainHandling @1 :UInt8; }
struct RemoveSubscription { filter @0 :Text; }
struct Advance {
  # Progress through a subscription's retained messages, or in its topic service.
  filter @0 :Text;
  retainedThrough @1 :UInt64;
  position @2 :Text;          # empty: all retained messages were sent
}
struct Assign { deliveries @0 :List(Delivery); cursor @1 :UInt64; }
struct AssignShared { delivery @0 :Delivery; }
struct Acknowledge { packetIds @0 :List(UInt16); }
struct Receive { packetId @0 :UInt16; }
struct Discard {}
struct ConfirmWill { sequence @0 :UInt64; }
struct TrimGroup { filter @0 :Text; through @1 :UInt64; }

# The operations below need feature level 7. With a `group`, they apply to that shared subscription.
struct Divert { group @0 :Text; }
struct Spill {
  # Moves the newest messages of a queue in memory to the front of the stored queue. The event omits their contents.
  group @0 :Text;
  entries @1 :List(Entry);
  queuedThrough @2 :UInt64;   # before
  remainingThrough @3 :UInt64;
}
struct Fetch {
  # Copies the oldest messages of a stored queue to the log, and assigns them. The decision fills `entries` and
  # `exhausted`.
  group @0 :Text;
  count @1 :UInt16;
  entries @2 :List(Entry);
  exhausted @3 :Bool;
  through @4 :UInt64;         # later messages stay, unless they were sent before; 0 for no limit
}
struct Offer { entries @0 :List(Entry); }  # retained messages for a persistent session
struct Park {}
struct Restore { session @0 :Session; }
struct Accompany {}
struct Relayed { message @0 :Sequenced; }
struct Reject { code @0 :UInt8; }
struct End {}
struct Repartition { count @0 :UInt16; }
struct ForgetRetained { through @0 :Text; }  # those of the state are rows now

struct Action {
  union {
    open @0 :Open;
    close @1 :Close;
    send @2 :Send;
    release @3 :Release;
    addSubscription @4 :AddSubscription;
    removeSubscription @5 :RemoveSubscription;
    advance @6 :Advance;
    assign @7 :Assign;
    assignShared @8 :AssignShared;
    acknowledge @9 :Acknowledge;
    receive @10 :Receive;
    discard @11 :Discard;
    trimGroup @12 :TrimGroup;
    checkpoint @13 :Checkpoint;
    confirmWill @14 :ConfirmWill;
    divert @15 :Divert;
    spill @16 :Spill;
    fetch @17 :Fetch;
    offer @18 :Offer;
    park @19 :Park;
    restore @20 :Restore;
    accompany @21 :Accompany;
    relayed @22 :Relayed;
    reject @23 :Reject;
    end @24 :End;
    repartition @25 :Repartition;
    forgetRetained @26 :ForgetRetained;
  }
}

struct Operation {
  session @0 :UInt64;
  epoch @1 :UInt64;
  action @2 :Action;
  added @3 :Bool;             # by the decision; no node waits for its result
}

struct Batch {
  # The operations of one node. Batch 1 opens the lease and is empty; each later one renews it.
  lease @0 :UInt64 $Bv.internal;
  node @1 :Text $Bv.internal;
  number @2 :UInt64 $Bv.internal;
  stateBytesMax @3 :UInt32 $Bv.internal;
  operations @4 :List(Operation) $Bv.internal;
  quotaBytes @5 :UInt32 $Bv.internal;
  queueBytes @6 :UInt32 $Bv.internal;
  queueAgeSeconds @7 :UInt32 $Bv.internal;
  partitions @8 :UInt16 $Bv.internal;  # for a tenant that has had no session
}

struct Connect { clientId @0 :Text $Bv.maxLength(256) $Bv.example("\"sensor-1\""); }
struct Subscribe { filter @0 :Text $Bv.minLength(1) $Bv.maxLength(1024) $Bv.example("\"hall/#\""); }
struct Publish { topic @0 :Text $Bv.minLength(1) $Bv.maxLength(1024) $Bv.example("\"hall/lamp\""); }
struct Broadcast {
  topic @0 :Text $Bv.minLength(1) $Bv.maxLength(1024) $Bv.example("\"hall/lamp\"");
  payload @1 :Text $Bv.optional $Bv.maxLength(250000) $Bv.example("\"on\"");
  qos @2 :UInt8 = 1 $Bv.max(2);
  retain @3 :Bool;
}
struct Expire {}
struct RemoveSession { clientId @0 :Text $Bv.minLength(1) $Bv.maxLength(256) $Bv.example("\"sensor-1\""); }
struct SetPartitions { count @0 :UInt16 $Bv.min(1) $Bv.max(64) $Bv.example("8"); }
struct Relay { messages @0 :List(Sequenced) $Bv.internal; }
struct StartSweep {}

const brokerUnknown :Bv.Rejection = (code = "broker_unknown", why = "The broker's ID is main.");
const badTopic :Bv.Rejection = (code = "bad_topic", why = "The topic has a wildcard, has too many levels or is reserved.");
const brokerFull :Bv.Rejection = (code = "broker_full", why = "Sessions and retained messages have reached their size limit.");
const mqttOnly :Bv.Rejection = (code = "mqtt_only", why = "This needs an MQTT connection.");
const leaseExpired :Bv.Rejection = (code = "lease_expired", why = "The node did not renew its lease in time.");
const sessionUnknown :Bv.Rejection = (code = "session_unknown", why = "The partition has no session with this client ID.");
const partitionsLowered :Bv.Rejection = (code = "partitions_lowered", why = "The number of partitions can only be raised.");

struct Command {
  union {
    publish @0 :Publish $Bv.scope("mqtt:publish") $Bv.rejects([.mqttOnly])
        $Bv.doc("The permission to publish to a topic over MQTT.");
    subscribe @1 :Subscribe $Bv.scope("mqtt:subscribe") $Bv.rejects([.mqttOnly])
        $Bv.doc("The permission to subscribe to a topic filter over MQTT.");
    connect @2 :Connect $Bv.scope("mqtt:connect") $Bv.rejects([.mqttOnly])
        $Bv.doc("The permission to connect over MQTT.");
    apply @3 :Batch $Bv.internal $Bv.rejects([.leaseExpired]) $Bv.doc("Sent by a node that has MQTT clients.");
    expire @4 :Expire $Bv.internal $Bv.timer $Bv.doc("Sent when a lease, session, will or retained message is due.");
    broadcast @5 :Broadcast $Bv.scope("mqtt:broadcast") $Bv.rejects([.brokerUnknown, .badTopic, .brokerFull])
        $Bv.doc("Publishes a message to any MQTT topic, without an MQTT connection.");
    removeSession @6 :RemoveSession $Bv.scope("mqtt:manage") $Bv.rejects([.sessionUnknown])
        $Bv.doc("Ends a session of this partition with its subscriptions and its queue, and disconnects its client.");
    setPartitions @7 :SetPartitions $Bv.scope("mqtt:manage") $Bv.rejects([.brokerUnknown, .partitionsLowered])
        $Bv.doc("Raises the number of the tenant's partitions. Messages of different publishers then have no common order.");
    relay @8 :Relay $Bv.internal $Bv.doc("Passes on messages of another partition.");
    startSweep @9 :StartSweep $Bv.internal $Bv.doc("Sent when retention waits for events that rows were built from.");
  }
}

enum NoticeKind { queueFull @0; queueAge @1; expired @2; notRetained @3; }
struct Notice {
  # Messages that were dropped or not retained.
  kind @0 :NoticeKind;
  name @1 :Text;              # a client ID, filter or topic
  count @2 :UInt32;
}

struct Applied $Bv.doc("A batch of MQTT operations was applied.") {
  at @0 :Int64 $Bv.instant;
  batch @1 :Batch $Bv.internal;
  # With these outcomes, the messages can be read from the event without the state before it.
  sequenceBefore @2 :UInt64 $Bv.internal;
  rejected @3 :List(UInt32) $Bv.internal;  # indexes of operations
  wills @4 :List(Sequenced) $Bv.internal;
  enablesRows @5 :Bool $Bv.internal;
  partition @6 :UInt16 $Bv.internal;            # with `enablesRows`
  rows @7 :RowState $Bv.optional $Bv.internal;  # if it has changed
  notices @8 :List(Notice) $Bv.internal;
}

struct Event {
  union {
    applied @0 :Applied;
    timerFired @1 :TimerFired;
    published @2 :Published;
    routesChanged @3 :RoutesChanged;
    rowsChanged @4 :RowsChanged;
    relayCut @5 :RelayCut;
  }
}

struct TimerFired $Bv.doc("Leases, sessions, wills or retained messages were due.") { result @0 :Applied $Bv.internal; }
struct Published $Bv.doc("As applied, with messages that other partitions may need.") { result @0 :Applied $Bv.internal; }
struct Route { filter @0 :Text; removed @1 :Bool; }
struct RoutesChanged $Bv.doc("The filters for which the partition needs messages have changed.") {
  change @0 :UInt64 $Bv.internal;
  routes @1 :List(Route) $Bv.internal;
}
struct RowsChanged $Bv.doc("Stored sessions, queues or retained messages have changed.") {
  change @0 :UInt64 $Bv.internal;
  rows @1 :Data $Bv.internal;
}
struct RelayCut $Bv.doc("Only some of the relayed messages fitted into the record.") {}

struct Forwarded {
  # A QoS 0 message on its way to another node. It is never stored.
  message @0 :Message;
  sender @1 :UInt64;
  member @2 :UInt64;          # with `group`: only this session receives it
  group @3 :Text;
  after @4 :UInt64;           # it follows this stored message
}
struct ForwardedBatch {
  tenant @0 :Text;
  messages @1 :List(Forwarded);
  node @2 :Text;              # the sender, with one of the two numbers below
  question @3 :UInt64;        # asks for a response once the receiver has `versions`
  versions @4 :List(UInt64);  # by partition
  response @5 :UInt64;
}
