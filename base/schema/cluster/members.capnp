# Who belongs to a cluster, and which nodes vote on which shard. There is one such entity, `cluster/members`; what operators
# ask for and what the nodes find out are commands to it, and every node follows its events.
#
#                join                        drain
#   (waiting) ─────────▶ active ◀────────────────────────────▶ draining
#                 resume   │  ▲
#   silent for long: lose  │  │ regain
#                          ▼  │            remove, replace           no shard counts on it   none knows it
#                         lost             ──────────────▶ leaving ────────────────────▶ parting ────▶ (removed, for ever)
#
# A shard's place is a wish until the shard's leader has changed its group so, and says `settle`. Only a few are under way at a time.
@0xb1e7c0a1d5f04403;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::runtime::members::wire");
$Bv.aggregate(name = "cluster", domain = "cluster");

enum Standing {
  active @0;
  draining @1;  # leads nothing, and votes only where nobody else could
  lost @2;      # silent for so long that others vote in its place
  leaving @3;   # others get its votes; it stays in its groups until then, so that it hears what to hand over
  parting @4;   # counts nowhere any more; no shard is to send it anything
}

struct Node {
  id @0 :UInt64 $Bv.doc("Identifies one incarnation of a data directory.");
  name @1 :Text $Bv.doc("The [node] id. Unique among members, except during a replacement.");
  address @2 :Text $Bv.doc("HOST:PORT where it listens for the others.");
  standing @3 :Standing;
  featureLevel @4 :UInt32;
  since @5 :Int64 $Bv.instant $Bv.doc("When the member entered its current status.");
  zone @6 :Text $Bv.doc("The [node] zone; empty if it has none, or while a member's version does not support zones.");
}

struct Substitute {
  absent @0 :UInt64 $Bv.doc("A lost node that still has an old copy of the shard.");
  voter @1 :UInt64 $Bv.doc("The node that votes in its place until it returns.");
}

struct Place {
  voters @0 :List(UInt64) $Bv.doc("Node IDs. The first is the preferred leader.");
  revision @1 :UInt32 $Bv.doc("Incremented on each change.");
  settled @2 :Bool $Bv.doc("The shard's Raft group matches this placement.");
  substitutes @3 :List(Substitute) $Bv.doc("Empty unless the cluster is partial.");
}

struct Identity {
  id @0 :UInt64 $Bv.min(1);
  name @1 :Text $Bv.minLength(1) $Bv.maxLength(64);
  address @2 :Text $Bv.maxLength(300);
  featureLevel @3 :UInt32;
}

struct State $Bv.doc("The cluster's nodes and shard placements.") $Bv.scope("cluster:read") {
  cluster @0 :UInt64;
  replicas @1 :UInt16;
  nodes @2 :List(Node) $Bv.doc("By name.");
  shards @3 :List(Place) $Bv.doc("Indexed by shard number.");
  balancing @4 :Bool $Bv.doc("Voters and leaders are being rebalanced.");
  removed @5 :List(UInt64) $Bv.internal $Bv.doc("IDs of permanently removed nodes, oldest first.");
  partial @6 :Bool $Bv.doc("A shard's log is on its voters only. Otherwise every node has a copy.");
}

struct Found {
  cluster @0 :UInt64;
  shards @1 :UInt16 $Bv.min(1);
  replicas @2 :UInt16 $Bv.min(1);
  founders @3 :List(Identity) $Bv.minLength(1);
  history @4 :Bool $Bv.doc("One founder has existing logs. It votes on all shards until their placement is settled.");
  partial @5 :Bool $Bv.doc("No effect unless all founders support it.");
  zones @6 :List(Text) $Bv.doc("In the order of the founders.");
}
struct Join { node @0 :Identity; zone @1 :Text $Bv.maxLength(64); }
struct Replace {
  name @0 :Text $Bv.doc("Identifies the node being replaced.");
  node @1 :Identity;
  zone @2 :Text $Bv.maxLength(64);
}
struct Drain { name @0 :Text; }
struct Resume { name @0 :Text; }
struct Remove {
  name @0 :Text;
  fewerReplicas @1 :Bool $Bv.doc("Proceed even if too few nodes remain for all replicas.");
}
struct Rebalance {
  shardBytes @0 :List(UInt64) $Bv.doc("If given, a settled partial cluster exchanges large shards for small ones.");
}
struct SetReplicas {
  replicas @0 :UInt16 $Bv.min(1) $Bv.max(7);
  fewerReplicas @1 :Bool $Bv.doc("Confirms a decrease.");
}
struct SetCopies { partial @0 :Bool; }
struct Prefer { shard @0 :UInt16; name @1 :Text; }
struct Lose { id @0 :UInt64; }
struct Regain { id @0 :UInt64; featureLevel @1 :UInt32; address @2 :Text $Bv.maxLength(300); zone @3 :Text $Bv.maxLength(64); }
struct Settle { shard @0 :UInt16; revision @1 :UInt32; }

const nameTaken :Bv.Rejection = (code = "name_taken", why = "The cluster already has a node with this name.");
const nodeRemoved :Bv.Rejection = (code = "node_removed", why = "The node was permanently removed.");
const unknownNode :Bv.Rejection = (code = "unknown_node", why = "The cluster has no such node.");
const nodeLeaving :Bv.Rejection = (code = "node_leaving", why = "The node is being removed.");
const tooFewNodes :Bv.Rejection = (code = "too_few_nodes", why = "Too few nodes would be left.");
const fewerReplicas :Bv.Rejection = (code = "fewer_replicas", why = "A decrease of the replicas was not confirmed.");
const unknownShard :Bv.Rejection = (code = "unknown_shard", why = "The cluster has no such shard.");
const notAVoter :Bv.Rejection = (code = "not_a_voter", why = "The node is not a voter of the shard.");
const nodeNotActive :Bv.Rejection = (code = "node_not_active", why = "The node is not active and cannot lead a shard.");

struct Command {
  union {
    found @0 :Found $Bv.internal $Bv.doc("Records the founding members. No effect if the cluster is already founded.");
    join @1 :Join $Bv.internal
        $Bv.doc("Adds a waiting node as a member.")
        $Bv.rejects([.nameTaken, .nodeRemoved]);
    replace @2 :Replace $Bv.internal
        $Bv.doc("Replaces a member with a waiting node.")
        $Bv.rejects([.unknownNode, .nameTaken, .nodeLeaving, .nodeRemoved]);
    drain @3 :Drain $Bv.internal
        $Bv.doc("Moves leadership off a node, and its votes too if there are enough other nodes.")
        $Bv.rejects([.unknownNode, .nodeLeaving, .tooFewNodes]);
    resume @4 :Resume $Bv.internal $Bv.doc("Ends a drain.")
        $Bv.rejects([.unknownNode, .nodeLeaving]);
    remove @5 :Remove $Bv.internal $Bv.doc("Permanently removes a member.")
        $Bv.rejects([.unknownNode, .tooFewNodes]);
    rebalance @6 :Rebalance $Bv.internal $Bv.doc("Distributes voters and leaders evenly, a few shards at a time.");
    prefer @7 :Prefer $Bv.internal
        $Bv.doc("Makes another voter the preferred leader of a shard.")
        $Bv.rejects([.unknownShard, .unknownNode, .notAVoter, .nodeNotActive, .nodeLeaving]);
    lose @8 :Lose $Bv.internal $Bv.doc("Marks an unresponsive node as lost. Its votes move to other nodes if there are enough.");
    regain @9 :Regain $Bv.internal $Bv.doc("Records that a node is reachable again, or that its details changed.");
    settle @10 :Settle $Bv.internal $Bv.doc("Records that a shard's Raft group matches its placement. No effect if the placement has changed.");
    setReplicas @11 :SetReplicas $Bv.internal
        $Bv.doc("Changes the number of voters per shard, a few shards at a time.")
        $Bv.rejects([.tooFewNodes, .fewerReplicas]);
    setCopies @12 :SetCopies $Bv.internal $Bv.doc("Chooses whether nodes keep copies of the shards on which they do not vote.");
  }
}

struct Founded {
  cluster @0 :UInt64;
  replicas @1 :UInt16;
  nodes @2 :List(Identity);
  shards @3 :List(Place);
  at @4 :Int64 $Bv.instant;
}
struct Joined { node @0 :Identity; at @1 :Int64 $Bv.instant; }
struct Stood { id @0 :UInt64; standing @1 :Standing; at @2 :Int64 $Bv.instant; }
struct Described { id @0 :UInt64; featureLevel @1 :UInt32; address @2 :Text; at @3 :Int64 $Bv.instant; }
struct Placed { shard @0 :UInt16; voters @1 :List(UInt64); at @2 :Int64 $Bv.instant; }
struct Settled { shard @0 :UInt16; revision @1 :UInt32; at @2 :Int64 $Bv.instant; }
struct Balancing { on @0 :Bool; at @1 :Int64 $Bv.instant; }
struct Removed { id @0 :UInt64; name @1 :Text; at @2 :Int64 $Bv.instant; }
struct ReplicasChanged { replicas @0 :UInt16; at @1 :Int64 $Bv.instant; }

struct CopiesChanged { partial @0 :Bool; at @1 :Int64 $Bv.instant; }
# Not a field of Described or Joined, which are stored during an upgrade: that would prevent a rollback in place.
struct Zoned { id @0 :UInt64; zone @1 :Text; at @2 :Int64 $Bv.instant; }

struct Event {
  union {
    founded @0 :Founded;
    joined @1 :Joined $Bv.doc("Unless the cluster is partial, the node is added to every shard's Raft group.");
    stood @2 :Stood;
    described @3 :Described;
    placed @4 :Placed;
    settled @5 :Settled;
    balancing @6 :Balancing;
    removed @7 :Removed;
    replicasChanged @8 :ReplicasChanged;
    copiesChanged @9 :CopiesChanged;
    zoned @10 :Zoned;
  }
}
