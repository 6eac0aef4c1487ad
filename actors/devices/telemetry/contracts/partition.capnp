# One of a tenant's 64 partitions of the series store (docs/apps/telemetry.md). Only the node itself sends it commands.
@0x883557547c67c442;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::telemetry::partition::wire");
$Bv.aggregate(name = "bv_telemetry", domain = "telemetry", snapshotEvery = 500);

struct OpenSeries {
  name @0 :Text;
  number @1 :UInt32;
  sealedUntilMs @2 :Int64 $Bv.doc("Every sealed point is earlier than this time.");
  lastMs @3 :Int64 $Bv.doc("The time of the open point that arrived last.");
  points @4 :Data $Bv.doc("The open points, in order of arrival.");
  openUntilNs @5 :Int64 $Bv.doc("Every open point is earlier than this time. 0 in the states of version 0.3.");
}

struct SeriesOfDevice {
  id @0 :Text;
  series @1 :List(OpenSeries) $Bv.doc("Sorted by name.");
}

struct NumberedSeries {
  device @0 :Text;
  name @1 :Text;
  number @2 :UInt32;
}

struct RejectedPoints $Bv.doc("Points of a device that were rejected for one reason.") {
  device @0 :Text $Bv.maxLength(100);
  code @1 :Text $Bv.maxLength(40);
  count @2 :UInt64;
  lastAt @3 :Int64 $Bv.instant;
  series @4 :Text $Bv.maxLength(128) $Bv.doc("The series of the last such point.");
  message @5 :Text $Bv.maxLength(200);
}

struct Horizons $Bv.doc("The times from which points and roll-ups are kept, in milliseconds since 1970.") {
  pointsMs @0 :Int64;
  minutesMs @1 :Int64;
  hoursMs @2 :Int64;
}

struct State $Bv.doc("A partition of the series store: the series of its devices, and the points that are not sealed yet.")
    $Bv.scope("telemetry:inspect")
    $Bv.grants(role = "device", scopes = ["telemetry:read", "telemetry:write"])
    $Bv.grants(role = "device_gateway", scopes = ["telemetry:read:any", "telemetry:write:any"])
    $Bv.grants(role = "staff", scopes = ["telemetry:read:any"]) {
  devices @0 :List(SeriesOfDevice) $Bv.internal;      # sorted by id
  rejections @1 :List(RejectedPoints) $Bv.internal;   # sorted by device and code
  seriesCount @2 :UInt32;
  lastNumber @3 :UInt32;
  openPoints @4 :UInt64;
  openBytes @5 :UInt64 $Bv.doc("The size of the batches since the last seal.");
  seals @6 :UInt64;
  sealedAt @7 :Int64 $Bv.instant;
  horizons @8 :Horizons;
  sealedUntilMs @9 :Int64 $Bv.doc("Every sealed point is earlier than this time.");
  rejectedSinceSeal @10 :Int64 $Bv.instant $Bv.internal;  # the earliest lastAt of a count that has changed; 0: none
  seriesBytes @11 :UInt64 $Bv.internal;  # what the series count against the partition's limit; 0: not computed
}

struct Append {
  batch @0 :Data $Bv.doc("Points in the format of batch.hpp.");
  rejections @1 :List(RejectedPoints) $Bv.doc("Counts to add.");
  reportsConflicts @2 :Bool $Bv.doc("Rejects the batch if a point would be ignored in favour of another value for its time.");
}
# Version 0.3 would misread the details of points, so they need a command that it rejects.
struct AppendDetailed { append @0 :Append; }
struct Seal {}
struct Forget {
  device @0 :Text $Bv.maxLength(100);
  series @1 :Text $Bv.optional $Bv.maxLength(1024) $Bv.doc("Absent: all series of the device, and its rejection counts.");
}
struct DeleteRange {
  device @0 :Text $Bv.maxLength(100);
  series @1 :Text $Bv.maxLength(1024);
  from @2 :Int64 $Bv.instant;
  until @3 :Int64 $Bv.instant;
}

const batchInvalid :Bv.Rejection = (code = "batch_invalid", why = "The batch of points cannot be decoded.");
const pointsNotAdmitted :Bv.Rejection = (code = "points_not_admitted", why = "Some points of the batch exceed a series limit, are too old or conflict with stored ones.");
const detailsUnsupported :Bv.Rejection = (code = "details_unsupported", why = "A member of the cluster cannot read the details of points.");
const rangeNotAligned :Bv.Rejection = (code = "range_not_aligned", why = "The range begins or ends within an hour of which only roll-ups remain.");
const seriesUnknown :Bv.Rejection = (code = "series_unknown", why = "The device has no such series.");

struct Command {
  union {
    append @0 :Append $Bv.internal $Bv.doc("Stores a batch of points.") $Bv.rejects([.batchInvalid, .pointsNotAdmitted]);
    seal @1 :Seal $Bv.internal $Bv.timer $Bv.doc("Compresses the open points and computes their roll-ups.");
    forget @2 :Forget $Bv.internal $Bv.doc("Removes series.") $Bv.rejects([.seriesUnknown]);
    appendDetailed @3 :AppendDetailed $Bv.internal $Bv.doc("Stores a batch of points that have details.")
        $Bv.rejects([.batchInvalid, .pointsNotAdmitted, .detailsUnsupported]);
    deleteRange @4 :DeleteRange $Bv.internal $Bv.doc("Deletes the points of a series in [from, until).")
        $Bv.rejects([.seriesUnknown, .rangeNotAligned]);
  }
}

struct Appended {
  batch @0 :Data $Bv.internal;
  added @1 :List(NumberedSeries) $Bv.internal;
  rejections @2 :List(RejectedPoints) $Bv.doc("The new totals.");
  seriesBytes @3 :UInt64 $Bv.internal;  # the new total, if series were added
}
# Each Data below is a list of blocks: a series number and a block of rules/blocks.hpp.
struct PointsSealed { points @0 :Data $Bv.internal; }
struct MinutesSealed { minutes @0 :Data $Bv.internal; sparsePoints @1 :Data $Bv.internal; }
struct HoursSealed $Bv.doc("Completes a seal.") {
  hours @0 :Data $Bv.internal;
  number @1 :UInt64;
  at @2 :Int64 $Bv.instant;
  horizons @3 :Horizons;
  rejections @4 :List(RejectedPoints) $Bv.doc("The totals that have changed since the last seal; a count of 0 removes one.");
  erased @5 :Data $Bv.internal;  # series numbers, each with the ranges that leave the earlier blocks (rules/changes.hpp)
}
struct SeriesAdded { series @0 :List(NumberedSeries); }
struct SeriesRemoved { series @0 :List(NumberedSeries); }
struct RangeDeleted { device @0 :Text; series @1 :Text; from @2 :Int64 $Bv.instant; until @3 :Int64 $Bv.instant; }

# In the order in which retention drops them.
struct Event {
  union {
    appended @0 :Appended;
    pointsSealed @1 :PointsSealed;
    minutesSealed @2 :MinutesSealed;
    hoursSealed @3 :HoursSealed;
    seriesAdded @4 :SeriesAdded;
    seriesRemoved @5 :SeriesRemoved;
    rangeDeleted @6 :RangeDeleted;
  }
}
