# Sagas to look through, newest first, and those that wait for a person.
@0xb1e7c0a1d5f06201;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Saga = import "/protocols/schema/sagas/saga.capnp";

$Cxx.namespace("bv::sagas::saga_list::wire");

struct SagaRow {
  id @0 :Text;
  definition @1 :Text;
  version @2 :UInt32;
  status @3 :Saga.Status;
  step @4 :Text $Bv.doc("The step that failed last; empty if none did.");
  code @5 :Text $Bv.doc("The error code of that failure.");
  message @6 :Text;
  startedAt @7 :Int64 $Bv.instant $Bv.doc("When the run first started.");
  updatedAt @8 :Int64 $Bv.instant $Bv.doc("When the status last changed.");
  parent @9 :Text $Bv.optional $Bv.doc("The run that started this one.");
  attributes @10 :List(Saga.Attribute) $Bv.doc("Set by the workflow.");
  restarts @11 :UInt32 $Bv.doc("How often the run has started again after it had ended.");
  readers @12 :List(Text) $Bv.internal $Bv.doc("The participants, and the owner if they may read the run.");
}

struct ListSagas $Bv.doc("Sagas, newest first.")
    $Bv.rejects([.cursorInvalid, .attributeFilterInvalid])
    $Bv.route(method = "GET", path = "/api/sagas") $Bv.scope("saga:read") $Bv.answers("SagaPage") {
  status @0 :Saga.Status $Bv.doc("Filters by status; `unstarted` or absent for all.");
  definition @1 :Text $Bv.optional $Bv.maxLength(64) $Bv.doc("Only runs of this definition.");
  limit @2 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @3 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page, with the same filters.");
  attribute @4 :List(Text) $Bv.maxLength(16) $Bv.doc("Only runs that have all of these attributes, each given as NAME=VALUE.");
  parent @5 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("Only the children of this run.");
}

struct ListDeadLetters $Bv.doc("Sagas that are parked: redrive or discard them.")
    $Bv.rejects([.cursorInvalid, .attributeFilterInvalid])
    $Bv.route(method = "GET", path = "/api/deadletters") $Bv.scope("saga:read") $Bv.answers("SagaPage") {
  definition @0 :Text $Bv.optional $Bv.maxLength(64) $Bv.doc("Only runs of this definition.");
  limit @1 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page, with the same filters.");
  attribute @3 :List(Text) $Bv.maxLength(16) $Bv.doc("Only runs that have all of these attributes, each given as NAME=VALUE.");
  parent @4 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("Only the children of this run.");
}

struct SagaPage {
  items @0 :List(SagaRow);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page. A short page is not necessarily the last.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct BvRunRow {
  id @0 :Text;
  definition @1 :Text;
  status @2 :Saga.Status;
  startedAt @3 :Int64 $Bv.instant $Bv.doc("When the run first started.");
  updatedAt @4 :Int64 $Bv.instant $Bv.doc("When the status last changed.");
}

struct ListBvRuns $Bv.doc("The runs that the caller may read as their owner or as a participant, newest first.")
    $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/bv/runs") $Bv.scope("saga:signal") $Bv.answers("BvRunPage") {
  status @0 :Saga.Status $Bv.doc("Filters by status; `unstarted` or absent for all.");
  definition @1 :Text $Bv.optional $Bv.maxLength(64) $Bv.doc("Only runs of this definition.");
  limit @2 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @3 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page, with the same filters.");
}

struct BvRunPage {
  items @0 :List(BvRunRow);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page. A short page is not necessarily the last.");
}

const attributeFilterInvalid :Bv.Rejection = (code = "attribute_filter_invalid", why = "An attribute filter does not have the form NAME=VALUE.");
const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
