# What the nodes of two regions tell each other about themselves, and what each stores about its role.
@0xb1e7c0a1d5f04451;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Frames = import "/protocols/schema/cluster/frames.capnp";

$Cxx.namespace("bv::runtime::region::wire");

enum Role {
  primary @0;
  fenced @1;    # was the primary, and accepts no writes
  follower @2;
}

struct Problem {
  code @0 :Text $Bv.doc("Empty if there is none.");
  message @1 :Text;
}

struct Promotion {
  epoch @0 :UInt64 $Bv.doc("The restore epoch that it starts.");
  region @1 :Text $Bv.doc("The new primary.");
  planned @2 :Bool;
  atNs @3 :Int64;
  cutNs @4 :Int64 $Bv.doc("The closed time up to which the previous history is kept.");
  cut @5 :List(UInt64) $Bv.doc("The last batch that is kept, by shard.");
  charter @6 :Frames.Charter $Bv.doc("The new primary's cluster. Without founders, it is a single node.");
  url @7 :Text $Bv.doc("The new primary's public URL.");
  encodedCut @8 :Data $Bv.doc("The cut as encode_cut() writes it. Only the last promotion's has subscription cursors.");
}

enum OperationKind {
  switchOver @0;
  promote @1;
  rejoin @2;
  reseed @3;
}

enum OperationState {
  running @0;
  failed @1;
  done @2;
}

# An operator's request. All nodes store the newest that they hear of, so it continues after a crash.
struct Operation {
  id @0 :UInt64 $Bv.doc("Greater than that of every earlier one: about its start in milliseconds. 0: there is none.");
  kind @1 :OperationKind;
  epoch @2 :UInt64 $Bv.doc("The epoch in which it was started.");
  node @3 :Text $Bv.doc("Where it was started, as NODE.REGION.");
  state @4 :OperationState;
  failure @5 :Problem;
}

struct RejoinReport {
  epoch @0 :UInt64 $Bv.doc("Of the promotion that ended this node's history. 0: there was no rejoin.");
  atNs @1 :Int64;
  cutNs @2 :Int64;
  file @3 :Text $Bv.doc("The export. Empty if nothing was lost.");
  lostCommands @4 :UInt64 $Bv.doc("Records past the cut, including those of sagas and timers.");
  lostEvents @5 :UInt64;
  mergedCommands @6 :UInt64 $Bv.doc("Those of the lost commands that were queued for import.");
  complete @7 :Bool $Bv.doc("False if the node could not catch up with its cluster first. Use another node's export then.");
  missingShards @8 :List(UInt16) $Bv.doc("The node did not hold them. Their replicas export their lost commands.");
}

# What a node sends to all linked nodes, on change and periodically.
struct Standing {
  deployment @0 :Text;
  region @1 :Text;
  number @2 :UInt8;
  node @3 :Text $Bv.doc("Its [node] id.");
  role @4 :Role;
  shards @5 :UInt16;
  featureLevel @6 :UInt32 $Bv.doc("What its program understands.");
  usedFeatureLevel @7 :UInt32 $Bv.doc("What its cluster works at.");
  ready @8 :Bool $Bv.doc("It serves in its role, and no restart is pending.");
  url @9 :Text;
  record @10 :List(Promotion) $Bv.doc("All promotions, oldest first. Empty unless the recipient lacks one.");
  epoch @11 :UInt64 $Bv.doc("The epoch that its log was prepared for. It trails the record until a restart or a rejoin.");
  handover @12 :Operation $Bv.doc("The newest switch or promotion.");
  rejoin @13 :Operation $Bv.doc("The newest rejoin or reseed.");
  recordEpoch @14 :UInt64 $Bv.doc("The epoch of the last promotion that it knows.");
  seat @15 :Frames.Charter $Bv.doc("The charter that it was given at its last role change, if any.");

  # Of a fenced node:
  caughtUp @16 :Bool $Bv.doc("It has every record that its cluster has committed.");
  finalCut @17 :Data $Bv.doc("During a switch, once it has caught up: those records and their cursors, by encode_cut().");

  # Of a follower; see follow_status:
  followState @18 :UInt8;
  followProblem @19 :Problem;
  source @20 :Text;
  reachesPrimary @21 :Bool;
  detached @22 :Bool;
  closedNs @23 :Int64;
  lagMs @24 :Int64 $Bv.doc("Negative if it is unknown.");
  applied @25 :List(UInt64) $Bv.doc("During a promotion, or while closedNs is 0: the last batch of its applied cut, by shard.");

  members @26 :List(Text) $Bv.doc("The node IDs of its cluster, by name. A single node names itself.");
  types @27 :Text $Bv.doc("The names of its aggregate types, each followed by a space.");
  clockNs @28 :Int64 $Bv.doc("Its wall clock when it sent this. 0 from older versions.");
  cluster @29 :UInt64 $Bv.doc("The ID of its cluster; a single node's link ID. 0 from older versions.");
  history @30 :UInt64 $Bv.doc("The epoch of the last restore or promotion in its log.");
  secondCopy @31 :Problem $Bv.doc("A copy of another node that it rejects, so that every node's status shows it.");
  partialCopies @32 :Bool $Bv.doc("Its cluster keeps a shard's log on the shard's replicas only.");
}

# What the next start must do to the data directory.
enum Step {
  none @0;
  exportLost @1;  # then follow
  follow @2;
  promote @3;
  reseed @4;
}

struct Stored {
  deployment @0 :Text;
  region @1 :Text;
  role @2 :Role;
  epoch @3 :UInt64 $Bv.doc("See Standing.");
  record @4 :List(Promotion);
  handover @5 :Operation;
  rejoin @6 :Operation;
  step @7 :Step;
  seat @8 :Frames.Charter;
  nextSeat @9 :Frames.Charter $Bv.doc("The local cluster that a pending rejoin founds.");
  caughtUp @10 :Bool $Bv.doc("See Standing.");
  lastRejoin @11 :RejoinReport;
  otherUrl @12 :Text $Bv.doc("The other region's public URL, as last heard.");
}
