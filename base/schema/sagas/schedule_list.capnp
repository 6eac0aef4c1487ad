# The list of schedules.
@0xb1e7c0a1d5f06401;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Schedule = import "/protocols/schema/sagas/schedule.capnp";

$Cxx.namespace("bv::sagas::schedule_list::wire");

struct BvScheduleRow {
  id @0 :Text;
  rule @1 :Text;
  zone @2 :Text;
  saga @3 :Text;
  declared @4 :Bool;
  paused @5 :Bool;
  nextAt @6 :Int64 $Bv.instant $Bv.doc("Absent while it is paused.");
  last @7 :Schedule.Entry $Bv.optional $Bv.doc("The most recent outcome.");
  counts @8 :Schedule.Counts;
}

struct ListBvSchedules $Bv.doc("Schedules, by ID.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/bv/schedules") $Bv.scope("saga:read") $Bv.answers("BvSchedulePage") {
  prefix @0 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("Only IDs that begin with this text.");
  limit @1 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page, with the same filter.");
}

struct BvSchedulePage {
  items @0 :List(BvScheduleRow);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
