# What the replicas of a shard say to each other, and what they write into the log besides batches. Raft's own messages
# (Ongaro, "Consensus: Bridging Theory and Practice", figure 3.1, 4.2.3, 9.6 and 3.10), and a round of questions before a
# read. Every one may be lost, come twice or late.
@0xb1e7c0a1d5f04301;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::replication::encoded::wire");

struct VoteRequest {
  term @0 :UInt64;
  candidate @1 :UInt64;
  lastIndex @2 :UInt64;
  lastTerm @3 :UInt64;
  disruptLeader @4 :Bool $Bv.doc("The leader itself asked for this election.");
  preVote @5 :Bool;
}

struct VoteAnswer {
  term @0 :UInt64;
  granted @1 :Bool;
  preVote @2 :Bool;
}

struct AppendRequest {
  term @0 :UInt64;
  previousIndex @1 :UInt64;
  previousTerm @2 :UInt64;
  committed @3 :UInt64;
  entries @4 :List(Data) $Bv.doc("Sealed batches, from previousIndex + 1 on without gaps.");
  rests @5 :Bool $Bv.doc("All followers have caught up. Heartbeats stop until there is new activity.");
  # See storage/digest/log_digest.hpp. Each of these is 0 if it is unknown, and from older versions.
  previousFingerprint @6 :UInt64;
  previousDigest @7 :UInt64;
  lastIndex @8 :UInt64 $Bv.doc("The end of the leader's log.");
}

struct AppendAnswer {
  term @0 :UInt64;
  rejected @1 :UInt64 $Bv.doc("The previousIndex that did not match; 0 if it matched.");
  lastIndex @2 :UInt64 $Bv.doc("The last durable index that matches the leader's log; a hint after a mismatch.");
}

struct TakeOver {
  term @0 :UInt64;
  lastIndex @1 :UInt64;
  lastTerm @2 :UInt64;
}

# Is your term still mine? Asked before a read, answered only with yes.
struct ReadRound {
  term @0 :UInt64;
  round @1 :UInt64;
}

struct ReadRoundAnswer {
  term @0 :UInt64;
  round @1 :UInt64;
}

# Older versions treat every request as a repair, so their batches can be compared too.
enum MendPurpose {
  repair @0;
  check @1;    # for `bv admin check`; the only purpose for which a quarantined replica sends batches
  compare @2;  # also asks for the digest
  dispute @3;  # as compare, and the recipient should compare its own log too
}

# Committed batches in the place of some that do not check out on the sender's disk. Any member may answer.
struct MendRequest {
  from @0 :UInt64;
  through @1 :UInt64;
  session @2 :UInt64 $Bv.doc("Changes with each log repair, so that stale responses can be detected.");
  purpose @3 :MendPurpose;
}

struct MendAnswer {
  from @0 :UInt64 $Bv.doc("The requested index.");
  entries @1 :List(Data) $Bv.doc("Committed batches from that index; empty if it is uncommitted or corrupt on this node.");
  committed @2 :UInt64 $Bv.doc("How far the sender knows the log to be committed.");
  last @3 :UInt64 $Bv.doc("Where the sender's log ended then.");
  term @4 :UInt64;
  leads @5 :Bool $Bv.doc("The sender leads in that term, and all entries of earlier terms are committed.");
  session @6 :UInt64 $Bv.doc("The requested index.");
  digest @7 :UInt64 $Bv.doc("Of the log through `from`; 0 if it is unknown or was not requested.");
  quarantined @8 :Bool;
}

struct Body {
  union {
    voteRequest @0 :VoteRequest;
    voteAnswer @1 :VoteAnswer;
    appendRequest @2 :AppendRequest;
    appendAnswer @3 :AppendAnswer;
    takeOver @4 :TakeOver;
    readRound @5 :ReadRound;
    readRoundAnswer @6 :ReadRoundAnswer;
    mendRequest @7 :MendRequest;
    mendAnswer @8 :MendAnswer;
  }
}

struct Message {
  shard @0 :UInt16;
  sender @1 :UInt64;
  receiver @2 :UInt64;
  body @3 :Body;
}

enum ServerRole {
  learner @0;   # gets the log, has no vote
  voter @1;
  observer @2;  # gets nothing until it is made a learner: libraft's way to add a server
}

struct Server {
  id @0 :UInt64;
  role @1 :ServerRole;
}

# The body of a control batch of kind 2.
struct Configuration {
  servers @0 :List(Server);
}
