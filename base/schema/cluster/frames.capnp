# What the nodes of a cluster send each other: what the replicas of a shard say, requests for a shard that another node
# leads and their answers, and what its followers should know to go on where its leader stops. Each may be lost.
@0xb1e7c0a1d5f04402;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Replication = import "/protocols/schema/replication/messages.capnp";

$Cxx.namespace("bv::runtime::frames::wire");

struct Ask {
  number @0 :UInt64 $Bv.doc("Chosen by the sender and echoed in the response.");
  entity @1 :Text;
  command @2 :Data;
  commandId @3 :Text;
  principal @4 :Text;
  trace @5 :Text;
  correlation @6 :Text;
  remainingMs @7 :UInt32 $Bv.doc("Time until the deadline. Relative, because node clocks differ.");
  expectsVersion @8 :Bool;
  expectedVersion @9 :UInt64;
  voids @10 :Text $Bv.doc("A command ID; see command_request.");
  byOperator @11 :Bool $Bv.doc("The node that received the request identified the caller as an operator.");
  waitedMs @12 :UInt32 $Bv.doc("Time since that node accepted the request, excluding transit. Used if takenInNs is 0.");
  takenInNs @13 :Int64 $Bv.doc("A lower bound for when that node accepted the request, by the recipient's clock. 0 from older versions.");
  wantsEvents @14 :Bool $Bv.doc("The receipt should have the events' payloads. Older versions ignore it.");
  linkId @15 :UInt64 $Bv.doc("See command_link. This and the next two fields are set from feature level 6 on.");
  linkAfter @16 :UInt64;
  rejectionIsFinal @17 :Bool;
  roles @18 :Text $Bv.doc("The caller's roles, separated by spaces.");
}

struct Look {
  number @0 :UInt64;
  entity @1 :Text;
  remainingMs @2 :UInt32;
  atLeast @3 :UInt64 $Bv.doc("The version that is waited for; see view_request.");
  whenFinished @4 :Bool $Bv.doc("See view_request. Older versions ignore it.");
}

struct Receipt {
  version @0 :UInt64;
  events @1 :List(UInt16);
  repeated @2 :Bool;
  payloads @3 :List(Data);
}

struct View {
  version @0 :UInt64;
  state @1 :Data;
  deleted @2 :Bool;
}

struct Failure {
  kind @0 :Text;
  code @1 :Text;
  message @2 :Text;
  context @3 :Text;
  retryAfterMs @4 :UInt32;
  repeated @5 :Bool $Bv.doc("This repeats the first response to the command ID.");
}

struct Outcome {
  union {
    receipt @0 :Receipt;
    view @1 :View;
    failure @2 :Failure;
  }
}

struct Answer {
  number @0 :UInt64;
  leader @1 :UInt64 $Bv.doc("The shard's leader as known to the responding node; 0 if none.");
  outcome @2 :Outcome;
}

# A subscription of the shard's log has dealt with everything up to here.
struct Cursor {
  subscription @0 :Text;
  offset @1 :UInt64;
}

# The leader took it of an entity. It comes before the news that its batch is committed, or is lost: then the next one does.
struct Snapshot {
  entity @0 :Text;
  version @1 :UInt64;
  index @2 :UInt64 $Bv.doc("Index of the batch that produced this state.");
  data @3 :Data;
}

struct Founder {
  node @0 :UInt64;
  name @1 :Text;
  address @2 :Text;
}

# How a cluster began: the same on all nodes, for ever.
enum RegionRole {
  unknown @0;  # without regions, or from an older version
  primary @1;
  follower @2;
}

struct Charter {
  cluster @0 :UInt64;
  shards @1 :UInt16;
  replicas @2 :UInt16;
  founders @3 :List(Founder) $Bv.doc("By name, or by their parts of a restore.");
  history @4 :UInt64 $Bv.doc("The founder whose logs the cluster continues, as after a restore; 0 if all started empty.");
  regionRole @5 :RegionRole $Bv.doc("Set only in a Welcome. A follower's cluster does not hold the main log.");
  historyTerm @6 :UInt64 $Bv.doc("Not 0 if each founder brings one part of a restore: the term that starts its epoch.");
}

# A node that belongs to no cluster yet asks one that does; or a member asks another how it stands.
struct AskCharter {
  node @0 :UInt64;
  question @1 :UInt64 $Bv.doc("Chosen by the sender and echoed in the response. 0 if node status is not requested.");
  factsRequest @2 :UInt64 $Bv.doc("Identifies a run of bv admin doctor. 0 if no facts are requested.");
}

struct Welcome {
  charter @0 :Charter;
  admitted @1 :Bool $Bv.doc("The requesting node is a member. Otherwise it retries until an operator admits it.");
  members @2 :List(Founder) $Bv.doc("The current members. Reachable members have their current address.");
  reached @3 :List(UInt64) $Bv.doc("The members that the responding node considers alive, including itself.");
  status @4 :NodeStatus;
}

# How a node stands, in its own words.
struct NodeStatus {
  question @0 :UInt64 $Bv.doc("0 if status was not requested, or the node's version does not support it.");
  code @1 :Text $Bv.doc("Why it is not ready, as /readyz has it, or the warning handler_unavailable; otherwise empty.");
  message @2 :Text;
  leads @3 :List(LedShard);
  facts @4 :Text $Bv.doc("For bv admin doctor. Empty unless requested and supported.");
}

struct LedShard {
  shard @0 :UInt16;
  term @1 :UInt64;
  committed @2 :UInt64;
  followers @3 :List(Follower) $Bv.doc("The group's members, the leader too.");
}

struct Follower {
  node @0 :UInt64;
  votes @1 :Bool;
  entriesBehind @2 :UInt64 $Bv.doc("Entries not known to be on the follower's disk.");
}

struct Said {
  shard @0 :UInt16;
  body @1 :Replication.Body;
}

# What several shards say at one moment to their replicas at one node: heartbeats, and the answers to them.
struct Beat {
  said @0 :List(Said);
  clockNs @1 :Int64 $Bv.doc("The sender's clock at the time of sending. 0 from older versions.");
  machineNs @2 :Int64 $Bv.doc("Its machine's clock, which differs from clockNs while it is skewed. 0 from older versions.");
  monotonicNs @3 :Int64 $Bv.doc("Its monotonic clock.");
  echoNs @4 :Int64 $Bv.doc("The last monotonicNs that it has received over this link, or 0.");
  clockVerified @5 :Bool $Bv.doc("A majority or an operator has confirmed clockNs.");
}

# How far is the shard committed? Asked by a node that wants to know everything that was committed anywhere before.
struct AskEnd {
  number @0 :UInt64 $Bv.doc("Chosen by the sender and echoed in the response.");
}

# Only from a leader that a majority has confirmed after the question came; any other is silent.
struct End {
  number @0 :UInt64;
  committed @1 :UInt64 $Bv.doc("The index of the last committed batch, at least.");
  excluded @2 :Bool $Bv.doc("The group's newest configuration is committed, and does not have the requester.");
}

# Whether the sender should be given the lead of the shard. Until it says yes on a link, it should not: what its decisions look up
# may be behind. When it stops, it says no.
struct LeadNotice {
  able @0 :Bool;
}

# For every other node, of no shard, and of no harm if it is lost: how much of their rate limits callers have used.
struct Gossip {
  said @0 :Data;
}

# Asks a node to stamp no more batches up to a time. See runtime/order/closing_round.hpp.
# A negative time is the number of a read barrier. See runtime/progress/read_barrier.hpp.
struct AskClosed {
  timeNs @0 :Int64;
  repeated @1 :Bool $Bv.doc("Respond at once, without waiting for batches in flight.");
}

struct ClosedShard {
  shard @0 :UInt16;
  term @1 :UInt64;
  committed @2 :UInt64 $Bv.doc("Later batches of this term are stamped past the time.");
  voters @3 :List(UInt64);
}

struct Closed {
  timeNs @0 :Int64;
  terms @1 :List(UInt64) $Bv.doc("Of the sender's replicas, by shard.");
  leads @2 :List(ClosedShard);
}

# A change to the topics that the sender has subscribers for. A filter is a topic prefix, or a whole topic followed by
# a zero byte. See runtime/cluster/ephemeral_channel.hpp.
struct Interest {
  reset @0 :Bool $Bv.doc("Forget the sender's earlier filters first.");
  added @1 :List(Data);
  removed @2 :List(Data);
}

# A message for the subscribers of a topic. It is dropped if the link has a backlog.
struct Ephemeral {
  topic @0 :Data;
  payload @1 :Data;
}

# Starts, repeats or ends the feed of a shard. The replica responds with a Feed. See runtime/partial/feed_source.hpp.
struct Subscribe {
  ends @0 :Bool;
  after @1 :UInt64 $Bv.doc("The last offset that the subscriber has.");
  filterNumber @2 :UInt64 $Bv.doc("Identifies the filter. Never 0.");
  filter @3 :Data $Bv.doc("Empty if a part of this replica has had that number.");
  afterStampNs @4 :Int64 $Bv.doc("Of the event at `after`, which the replica compares with its own. 0 if it is unknown.");
}

struct FeedPart {
  shard @0 :UInt16;
  held @1 :Bool $Bv.doc("Otherwise the subscription has ended, and only the leader is set.");
  leader @2 :UInt64 $Bv.doc("As known to the sender; 0 if none.");
  index @3 :UInt64 $Bv.doc("No batch up to this index has an event after `through`.");
  stampNs @4 :Int64 $Bv.doc("Of the newest batch with records.");
  after @5 :UInt64;
  through @6 :UInt64;
  filterNumber @7 :UInt64 $Bv.doc("0 if the sender does not have the filter.");
  skips @8 :Bool $Bv.doc("The part has no events, whatever the filter is.");
  kinds @9 :Data $Bv.doc("Of all events up to `through`, including the filtered ones.");
  events @10 :Data;
  throughStampNs @11 :Int64 $Bv.doc("Of the event at `through`. 0 if it is unknown, or the part has no new events.");
  differs @12 :Bool $Bv.doc("The sender leads, and has another event at `after`: the subscriber's history was lost.");
}

struct Feed {
  epoch @0 :UInt64;
  parts @1 :List(FeedPart);
}

# See runtime/partial/shard_calls.hpp.
struct Call {
  number @0 :UInt64;
  service @1 :Text;
  atLeast @2 :UInt64 $Bv.doc("The index up to which the replica must have applied the shard.");
  request @3 :Data;
}

struct Reply {
  number @0 :UInt64;
  applied @1 :UInt64 $Bv.doc("The response reflects no batch after this index.");
  response @2 :Data;
  failure @3 :Failure $Bv.doc("Its code is empty if the call succeeded.");
}

# Spreads the membership to nodes that do not hold its shard. A node that has a later version responds with it.
struct KnownMembers {
  version @0 :UInt64;
  state @1 :Data $Bv.doc("Empty if the sender only compares versions.");
}

struct Content {
  union {
    replication @0 :Replication.Body;
    ask @1 :Ask;
    look @2 :Look;
    answer @3 :Answer;
    cursor @4 :Cursor;
    welcome @5 :Welcome;
    askCharter @6 :AskCharter;
    snapshot @7 :Snapshot;
    beat @8 :Beat;
    askEnd @9 :AskEnd;
    end @10 :End;
    leadNotice @11 :LeadNotice;
    gossip @12 :Gossip;
    askClosed @13 :AskClosed;
    closed @14 :Closed;
    interest @15 :Interest;
    ephemeral @16 :Ephemeral;
    subscribe @17 :Subscribe;
    feed @18 :Feed;
    call @19 :Call;
    reply @20 :Reply;
    knownMembers @21 :KnownMembers;
  }
}

struct Frame {
  shard @0 :UInt16 $Bv.doc("0 if it is for the node, or for several.");
  content @1 :Content;
  stampNs @2 :Int64 $Bv.doc("The sender's hybrid logical clock. 0 in frames that cause no batch, and from earlier versions.");
}
