# How programs talk to a node: Cap'n Proto RPC over TCP (with TLS beyond this machine) or a Unix socket. Whoever connects gets a Door,
# introduces himself, and has a Node.
#
# Versions. Both sides say major.minor; another major is refused with `rpc_version_unsupported`. A minor version only adds: methods at
# the end of an interface, fields at the end of a struct, members to a union. So a client of an older minor version works on as it is:
# nothing that it knows has changed, and what it does not know it passes over. A newer client sees the node's minor version in the
# greeting and does without what came later; if it asks nevertheless, Cap'n Proto answers "unimplemented". Nothing is ever renumbered.
# What the contracts say evolves by rules of its own; a client reads them from the node at each connect.
#
# Messages of aggregates (commands, events, states) are Data that holds a whole Cap'n Proto message, as the journal has it.
@0xbebcc10a4bde0be2;

using Cxx = import "/capnp/c++.capnp";
using Schema = import "/capnp/schema.capnp";
$Cxx.namespace("bv::rpc::wire");

const major :UInt16 = 1;
const minor :UInt16 = 5;

interface Door {
  hello @0 (major :UInt16, minor :UInt16, principal :Text, program :Text, token :Text) -> (greeting :Greeting);
  # `principal`: who asks; empty: anonymous. `program`: for people, in logs. There is a limit to how long the node waits for this.
  # `token` (since 1.2): who asks and what he may, as with HTTP's `Authorization: Bearer`.
}

struct Greeting {
  major @0 :UInt16;
  minor @1 :UInt16;
  nodeName @2 :Text;
  union {
    node @3 :Node;
    refused @4 :Failure;
  }
  ownTenant @5 :Text;  # the only tenant that the credential can access; empty: all (since 1.5)
}

struct Failure {
  kind @0 :Text;          # not_found, conflict, overloaded, …: the same for every protocol
  code @1 :Text;          # stable, for programs: cart_full
  message @2 :Text;       # for people
  context @3 :Text;       # a path in the command, a key
  retryAfterMs @4 :Int32;
}

interface Node {
  describe @0 () -> (contracts :Contracts);
  ask @1 (command :Command) -> (answer :Receipt, leader :Text);
  # `leader`: in a cluster, the name of the node that leads the entity's shard. Requests to it need no forwarding.
  view @2 (entity :Text, patienceNs :UInt64, stale :Bool) -> (answer :View, leader :Text);
  query @3 (name :Text, parameters :Data) -> (answer :Answer);
  history @4 (entity :Text, afterVersion :UInt64, countMax :UInt32) -> (answer :History);
  follow @5 (wanted :List(Interest), after :Text, follower :Follower, skipsDropped :Bool) -> (following :Following);
  # `after`: a cursor that a Follower was told; empty: from now on. No interests: all events.
  # `skipsDropped` (since 1.5): events that retention has deleted are passed over. Otherwise they end it with `offset_dropped`.
  cluster @6 () -> (answer :Answer);
  # JSON, as GET /api/cluster gives it.
  tryOut @7 (command :Command) -> (answer :Answer);
  # What would come of it; nothing is stored. JSON, as POST /api/actors/{type}/{id}/{command}/try gives it (since 1.3).
  queryInTenant @8 (tenant :Text, name :Text, parameters :Data) -> (answer :Answer);
  # `query` runs in the credential's tenant. This is a separate method so that an older node rejects it (since 1.4).
}

# --- Contracts ---------------------------------------------------------------------------------------------------------------------

struct Contracts {
  nodes @0 :List(Schema.Node);     # all structs and enums that are referred to
  aggregates @1 :List(Aggregate);
  queries @2 :List(Query);

  struct Aggregate {
    name @0 :Text;
    domain @1 :Text;
    snapshotEvery @2 :UInt32;
    retainDays @3 :UInt32;
    state @4 :UInt64;              # ids of nodes
    command @5 :UInt64;
    event @6 :UInt64;
  }
  struct Query {
    parameters @0 :UInt64;         # the query's name is its struct's
    answer @1 :UInt64;
  }
}

# --- Commands and states -------------------------------------------------------------------------------------------------------------

struct Command {
  entity @0 :Text;                 # tenant/type/id
  message @1 :Data;                # root: the contract's Command
  id @2 :Text;                     # a retry with the same id is answered the same and acts once; empty: it acts again
  principal @3 :Text;              # empty: who said hello. With a token he speaks for nobody else
  trace @4 :Text;                  # W3C traceparent
  correlation @5 :Text;
  patienceNs @6 :UInt64;           # after that the answer is `timeout`; 0: the node's default
  version :union {
    any @7 :Void;
    expected @8 :UInt64;           # of the entity before the command; else `precondition_failed`
  }
  voids @9 :Text;                  # the id of another command, which this one takes back
  traceState @10 :Text;            # W3C tracestate; ignored without a valid `trace`
}

struct Receipt {
  union {
    accepted :group {
      version @0 :UInt64;          # of the entity after the command
      events @1 :List(UInt16);     # ordinals in the contract's Event union
      repeated @2 :Bool;           # the first answer again
      location @4 :Text;           # where what was made can be read, as a path of HTTP; empty: nowhere (since 1.1)
    }
    refused @3 :Failure;
  }
}

struct View {
  union {
    seen :group {
      version @0 :UInt64;          # 0: it has no events yet
      state @1 :Data;              # root: the contract's State
      isStale @2 :Bool;            # as was asked; then the next two count
      leaderKnown @3 :Bool;
      batchesBehind @4 :UInt64;
    }
    refused @5 :Failure;
  }
}

struct Answer {
  union {
    given @0 :Data;
    refused @1 :Failure;
  }
}

# --- Events --------------------------------------------------------------------------------------------------------------------------

struct Event {
  shard @0 :UInt16;
  offset @1 :UInt64;
  entity @2 :Text;
  version @3 :UInt64;              # of the entity with this event
  ordinal @4 :UInt16;
  payload @5 :Data;                # root: the contract's Event
  atNs @6 :Int64;                  # since 1970
  principal @7 :Text;
  trace @8 :Text;
  correlation @9 :Text;
  epoch @10 :UInt64;               # restore epoch: the third part of the event's id, unless it is 0
  traceState @11 :Text;            # W3C tracestate
}

struct History {
  union {
    events @0 :List(Event);
    refused @1 :Failure;
  }
}

struct Interest {
  type @0 :Text;                   # an aggregate's name
  ordinals @1 :List(UInt16);       # of its events; none: all
}

interface Follower {
  # A client's. It is told no more until it has answered.
  events @0 (events :List(Event), cursor :Text);
  # In the order of their shards' logs. The first call, and now and then a later one, has no events and says only how far the log is read.
  ended @1 (why :Failure);
  # The last call.
}

interface Following {
  # Events come until it is dropped.
}
