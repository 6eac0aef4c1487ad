# Frames between a node that reads another node's log and that source, and the requests that the reader forwards to it.
# Any frame may be lost. The protocol is described in runtime/remote_log/stream.hpp.
@0xb1e7c0a1d5f04453;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Frames = import "/protocols/schema/cluster/frames.capnp";

$Cxx.namespace("bv::runtime::remote_log::frames::wire");

# The last batch that the reader has of a shard.
struct Position {
  shard @0 :UInt16;
  index @1 :UInt64 $Bv.doc("0 if the reader has no batch.");
  term @2 :UInt64;
  stampNs @3 :Int64 $Bv.doc("0 for a control batch.");
}

# Starts a stream, and ends any earlier stream of the sender.
struct Open {
  stream @0 :UInt64 $Bv.doc("Chosen by the reader and repeated in every frame of the stream.");
  positions @1 :List(Position) $Bv.doc("The shards to read, in ascending order.");
  creditBytes @2 :UInt64;
  clockNs @3 :Int64 $Bv.doc("The reader's monotonic clock.");
}

# Also tells the source that the reader is alive.
struct Credit {
  stream @0 :UInt64;
  totalBytes @1 :UInt64 $Bv.doc("The size of all batches that the source may send in this stream.");
  clockNs @2 :Int64;
}

struct Close {
  stream @0 :UInt64;
}

struct Page {
  shard @0 :UInt16;
  batches @1 :List(Data) $Bv.doc("Consecutive, and exactly as the journal stores them.");
}

struct SafeCursor {
  subscription @0 :Text;
  shard @1 :UInt16;
  offset @2 :UInt64;
}

struct Cut {
  timeNs @0 :Int64;
  last @1 :List(UInt64) $Bv.doc("The last index of each shard of the stream, in the order of Open.positions.");
  cursors @2 :List(SafeCursor) $Bv.doc("Empty if they are those of the stream's previous cut.");
  hasAsOf @3 :Bool;
  asOfNs @4 :Int64 $Bv.doc("By the reader's monotonic clock: the cut contains all that was committed before then.");
}

struct Update {
  stream @0 :UInt64;
  sequence @1 :UInt64 $Bv.doc("Counts the stream's updates from 1, so that the reader detects a lost one.");
  pages @2 :List(Page);
  hasCut @3 :Bool;
  cut @4 :Cut $Bv.doc("All its batches are in this update or an earlier one.");
}

# The source has ended the stream.
struct Ended {
  stream @0 :UInt64;
  reason @1 :Frames.Failure;
}

struct ForwardedCommand {
  request @0 :Frames.Ask;
  origin @1 :UInt8 $Bv.doc("See runtime::origin.");
}

struct ForwardedView {
  request @0 :Frames.Look;
}

struct Response {
  number @0 :UInt64;
  outcome @1 :Frames.Outcome;
}

struct Content {
  union {
    open @0 :Open;
    credit @1 :Credit;
    close @2 :Close;
    update @3 :Update;
    ended @4 :Ended;
    forwardedCommand @5 :ForwardedCommand;
    forwardedView @6 :ForwardedView;
    response @7 :Response;
  }
}
