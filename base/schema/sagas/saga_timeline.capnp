# What an operator reads to understand one run of a saga, and to reproduce it in the simulator.
@0xb1e7c0a1d5f06271;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Saga = import "/protocols/schema/sagas/saga.capnp";

$Cxx.namespace("bv::sagas::saga_timeline::wire");

struct BvSagaCall {
  kind @0 :Text $Bv.doc("command, state, query, http, service, code, saga, saga_end or saga_cancel.");
  target @1 :Text $Bv.doc("An entity as TYPE/ID, a service or a query.");
  action @2 :Text $Bv.doc("The command, or the HTTP method and path.");
  request @3 :Text $Bv.optional $Bv.doc("As JSON.");
  response @4 :Text $Bv.optional $Bv.doc("As JSON.");
  fault @5 :Saga.Fault $Bv.optional;
  omitted @6 :Text $Bv.optional $Bv.doc("Why the request or the response is not shown.");
}

struct BvSagaAttempt {
  step @0 :Text;
  number @1 :UInt32 $Bv.doc("Counts from 1, and restarts when compensation begins and after a redrive.");
  compensation @2 :Bool;
  source @3 :Text $Bv.optional $Bv.doc("Of a workflow: the file and line that requested the step.");
  startedAt @4 :Int64 $Bv.instant;
  calls @5 :List(BvSagaCall);
  moreCalls @6 :UInt32 $Bv.doc("The number of calls that are not listed.");
}

enum BvSagaEntryKind {
  started @0;
  attemptFailed @1;
  stepCompleted @2;
  stepFailed @3;
  compensationStarted @4;
  stepCompensated @5;
  signalReceived @6;
  sagaEnded @7;
  continued @8;
  returned @9;
  parked @10;
  redriven @11;
  discarded @12;
  completed @13;
  compensated @14;
  cancelled @15;
  delayed @16;
  restarted @17;
  childRestarted @18;
  compensationPlanned @19;
  compensationSkipped @20;
  resultSupplied @21;
  compensationRequested @22;
  statusPublished @23;
}

struct BvSagaEntry {
  version @0 :UInt64 $Bv.doc("The version of the saga's event.");
  at @1 :Int64 $Bv.instant;
  kind @2 :BvSagaEntryKind;
  iteration @3 :UInt64;
  attempt @4 :BvSagaAttempt $Bv.optional $Bv.doc("The attempt that ended, or was interrupted.");
  fault @5 :Saga.Fault $Bv.optional;
  retryAt @6 :Int64 $Bv.instant;
  name @7 :Text $Bv.optional $Bv.doc("A signal, how a race ended, the status of the saga that ended, or an operator's reason.");
  data @8 :Text $Bv.optional $Bv.doc("The input, the output, a signal's payload, a published status or a supplied result, as JSON.");
  by @9 :Text $Bv.optional $Bv.doc("The user who caused it.");
}

enum BvSagaWaitKind {
  signal @0;
  time @1;
  retry @2;
  saga @3;
  response @4;
  operatorAction @5;
}

struct BvSagaWait {
  kind @0 :BvSagaWaitKind;
  name @1 :Text $Bv.optional $Bv.doc("The signal, or the ID of the saga.");
  until @2 :Int64 $Bv.instant $Bv.doc("When the wait ends at the latest.");
}

struct GetBvSagaTimeline $Bv.doc("The steps, attempts and signals of a saga, newest first, and what it is waiting for.")
    $Bv.rejects([.timelineSagaUnknown, .timelineCursorInvalid])
    $Bv.route(method = "GET", path = "/api/bv/sagas/{id}/timeline") $Bv.scope("saga:read") $Bv.answers("BvSagaTimeline") {
  id @0 :Text $Bv.entityId $Bv.example("\"approval-1\"");
  limit @1 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @2 :Text $Bv.optional $Bv.maxLength(100) $Bv.doc("nextCursor from the previous page.");
}

struct BvSagaTimeline {
  definition @0 :Text;
  status @1 :Saga.Status;
  waitingFor @2 :List(BvSagaWait) $Bv.doc("On the first page only, like `current` and `entities`.");
  current @3 :BvSagaAttempt $Bv.optional $Bv.doc("The attempt that is in progress, or is next.");
  entities @4 :List(Text) $Bv.doc("The entities and sagas of the current iteration, as TYPE/ID; at most 100.");
  moreEntities @5 :UInt32 $Bv.doc("The number of entities that are not listed.");
  items @6 :List(BvSagaEntry);
  nextCursor @7 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  olderDropped @8 :Bool $Bv.doc("Retention has deleted earlier events.");
}

struct GetBvSagaScenario $Bv.doc("A simulator scenario that replays a saga. Requires permission to read each entity that the saga used.")
    $Bv.rejects([.timelineSagaUnknown, .sagaNotRecordable]) $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/bv/sagas/{id}/scenario") $Bv.scope("saga:read") $Bv.answers("BvSagaScenario") {
  id @0 :Text $Bv.entityId $Bv.example("\"approval-1\"");
}

struct BvSagaScenario {
  scenario @0 :Text $Bv.doc("The contents of the TOML file.");
  unfinished @1 :Bool $Bv.doc("The saga is still running.");
  notes @2 :List(Text) $Bv.doc("What was omitted or inferred.");
}

const timelineSagaUnknown :Bv.Rejection = (code = "saga_unknown", why = "There is no such saga.");
const timelineCursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
const sagaNotRecordable :Bv.Rejection = (code = "saga_not_recordable", why = "The saga cannot be converted to a scenario.");
