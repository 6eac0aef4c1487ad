# Queries of the series store.
@0x90c1f2471cad7a79;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::telemetry::series::wire");

const notOwner :Bv.Rejection = (code = "not_owner", why = "Another device's telemetry requires the scope telemetry:read:any.");
const seriesUnknown :Bv.Rejection = (code = "series_unknown", why = "The device has no such series.");
const windowEmpty :Bv.Rejection = (code = "window_empty", why = "The window ends before it begins.");
const timeZoneUnknown :Bv.Rejection = (code = "time_zone_unknown", why = "The IANA database has no such time zone.");
const tooManyBuckets :Bv.Rejection = (code = "too_many_buckets", why = "The step divides the range into more than 10,000 buckets.");
const groupUnknown :Bv.Rejection = (code = "device_group_unknown", why = "There is no such device group.");
const selectorInvalid :Bv.Rejection = (code = "selector_invalid", why = "A tag or a matcher is malformed.");
const selectionTooLarge :Bv.Rejection = (code = "selection_too_large", why = "The query selects too many series, points or buckets.");

struct TelemetryPoint {
  at @0 :Int64 $Bv.instant;
  value @1 :Float64 $Bv.doc("0 for a text that is neither a number nor a state such as ON.");
  text @2 :Text $Bv.optional $Bv.doc("Present if the point is a text.");
  integer @3 :Text $Bv.optional $Bv.doc("The exact decimal digits, if the point is an integer of a magnitude above 2^53.");
  exactAt @4 :Text $Bv.optional $Bv.doc("The time in RFC 3339, if it is not a whole millisecond. JSON cuts `at` to milliseconds.");
}

struct BvSeriesTag { key @0 :Text; value @1 :Text; }

struct TelemetrySeries {
  name @0 :Text;
  latest @1 :TelemetryPoint $Bv.optional $Bv.doc("The point with the greatest time. Absent once all points have expired.");
  metric @2 :Text $Bv.doc("The name without its tags.");
  tags @3 :List(BvSeriesTag);
}

struct ListDeviceSeries $Bv.doc("A device's series by name, each with its latest value.") $Bv.rejects([.notOwner])
    $Bv.route(method = "GET", path = "/api/bv/telemetry/devices/{device}/series") $Bv.scope("telemetry:read") $Bv.answers("DeviceSeriesList") {
  device @0 :Text $Bv.entityId $Bv.example("\"shelf-7\"");
}

struct DeviceSeriesList {
  items @0 :List(TelemetrySeries);
  lag @1 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct ListTelemetryDevices $Bv.doc("The devices that have series, whether or not they are registered.") $Bv.rejects([.notOwner])
    $Bv.route(method = "GET", path = "/api/bv/telemetry/devices") $Bv.scope("telemetry:read") $Bv.answers("TelemetryDevicesPage") {
  cursor @0 :Text $Bv.optional $Bv.maxLength(100) $Bv.doc("The nextCursor of the previous page.");
  limit @1 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
}

struct TelemetryDevice {
  id @0 :Text;
  series @1 :UInt32 $Bv.doc("How many series it has.");
}

struct TelemetryDevicesPage {
  items @0 :List(TelemetryDevice);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct ListLastSeen $Bv.doc("The time of the latest point of each of the given devices. Devices without points are omitted.") $Bv.rejects([.notOwner])
    $Bv.route(method = "GET", path = "/api/bv/telemetry/last-seen") $Bv.scope("telemetry:read") $Bv.answers("LastSeenList") {
  devices @0 :List(Text) $Bv.maxLength(200) $Bv.example("[\"shelf-7\"]");
}

struct DeviceLastSeen {
  device @0 :Text;
  at @1 :Int64 $Bv.instant;
}

struct LastSeenList {
  items @0 :List(DeviceLastSeen);
  lag @1 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct ReadSeriesPoints $Bv.doc("The points of a series in [from, until), oldest first. A page does not end within a millisecond.")
    $Bv.rejects([.notOwner, .seriesUnknown, .windowEmpty, .selectionTooLarge])
    $Bv.route(method = "GET", path = "/api/bv/telemetry/devices/{device}/points") $Bv.scope("telemetry:read") $Bv.answers("SeriesPoints") {
  device @0 :Text $Bv.entityId $Bv.example("\"shelf-7\"");
  series @1 :Text $Bv.minLength(1) $Bv.maxLength(1024) $Bv.example("\"temperature\"");
  from @2 :Int64 $Bv.instant $Bv.doc("Inclusive. Defaults to 24 hours before until.");
  until @3 :Int64 $Bv.instant $Bv.doc("Exclusive. Defaults to the end of the current minute.");
  limit @4 :UInt32 = 1000 $Bv.min(1) $Bv.max(100000);
}

struct SeriesPoints {
  items @0 :List(TelemetryPoint);
  nextFrom @1 :Int64 $Bv.instant $Bv.doc("Set if the limit was reached: the from of the next page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct ReadSeriesBuckets $Bv.doc("Count, minimum, maximum, mean and sum of a series per step in [from, until). Empty buckets are omitted.")
    $Bv.rejects([.notOwner, .seriesUnknown, .windowEmpty, .timeZoneUnknown, .tooManyBuckets])
    $Bv.route(method = "GET", path = "/api/bv/telemetry/devices/{device}/buckets") $Bv.scope("telemetry:read") $Bv.answers("SeriesBuckets") {
  device @0 :Text $Bv.entityId $Bv.example("\"shelf-7\"");
  series @1 :Text $Bv.minLength(1) $Bv.maxLength(1024) $Bv.example("\"temperature\"");
  from @2 :Int64 $Bv.instant $Bv.doc("Inclusive. Defaults to 24 hours before until.");
  until @3 :Int64 $Bv.instant $Bv.doc("Exclusive. Defaults to the end of the current minute.");
  step @4 :Text $Bv.optional $Bv.pattern("[1-9][0-9]{0,3}[smhd]") $Bv.example("\"1h\"")
      $Bv.doc("Such as 10s, 5m, 1h or 1d. Days are calendar days in timeZone; other steps count from 1970 in UTC.");
  maxBuckets @5 :UInt32 = 720 $Bv.min(1) $Bv.max(5000) $Bv.doc("Without a step, the smallest common step that fits into the range at most this often is used.");
  timeZone @6 :Text $Bv.optional $Bv.maxLength(64) $Bv.example("\"Europe/Berlin\"") $Bv.doc("An IANA name. Defaults to UTC.");
}

struct TelemetryBucket {
  at @0 :Int64 $Bv.instant $Bv.doc("The start of the step.");
  count @1 :UInt64;
  min @2 :Float64;
  max @3 :Float64;
  mean @4 :Float64;
  sum @5 :Float64;
}

struct SeriesBuckets {
  step @0 :Text;
  items @1 :List(TelemetryBucket);
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct AggregateBvSeries $Bv.doc("Count, minimum, maximum, mean and sum per step over the points of many series.")
    $Bv.rejects([.notOwner, .windowEmpty, .timeZoneUnknown, .tooManyBuckets, .selectorInvalid, .selectionTooLarge, .groupUnknown])
    $Bv.route(method = "GET", path = "/api/bv/telemetry/aggregate") $Bv.scope("telemetry:read") $Bv.answers("BvSeriesAggregate") {
  metric @0 :Text $Bv.minLength(1) $Bv.maxLength(1024) $Bv.example("\"temperature\"") $Bv.doc("The name of the series without its tags.");
  group @1 :Text $Bv.optional $Bv.maxLength(100) $Bv.doc("Only the devices that are in this group now.");
  devices @2 :List(Text) $Bv.maxLength(200) $Bv.doc("Only these devices.");
  tags @3 :List(Text) $Bv.maxLength(16) $Bv.doc("Only series with all these tags, each written as KEY=VALUE.");
  by @4 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("A tag's key, or `device`: one result for each of its values.");
  from @5 :Int64 $Bv.instant $Bv.doc("Inclusive. Defaults to 24 hours before until.");
  until @6 :Int64 $Bv.instant $Bv.doc("Exclusive. Defaults to the end of the current minute.");
  step @7 :Text $Bv.optional $Bv.pattern("[1-9][0-9]{0,3}[smhd]") $Bv.example("\"1h\"") $Bv.doc("As in ReadSeriesBuckets.");
  maxBuckets @8 :UInt32 = 720 $Bv.min(1) $Bv.max(5000) $Bv.doc("As in ReadSeriesBuckets.");
  timeZone @9 :Text $Bv.optional $Bv.maxLength(64) $Bv.example("\"Europe/Berlin\"") $Bv.doc("An IANA name. Defaults to UTC.");
}

struct BvAggregatedSeries {
  key @0 :Text $Bv.doc("The value of `by`. Empty without `by`, and for series that lack the tag.");
  series @1 :UInt32 $Bv.doc("How many series were selected.");
  buckets @2 :List(TelemetryBucket);
}

struct BvSeriesAggregate {
  step @0 :Text;
  items @1 :List(BvAggregatedSeries) $Bv.doc("Sorted by key.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct SelectBvSeries $Bv.doc("The numbers of many series in [from, until), with the labels that Prometheus gets by remote read.")
    $Bv.rejects([.notOwner, .windowEmpty, .selectorInvalid, .selectionTooLarge])
    $Bv.route(method = "GET", path = "/api/bv/telemetry/select") $Bv.scope("telemetry:read") $Bv.answers("BvSelectedSeriesList") {
  match @0 :List(Text) $Bv.maxLength(32) $Bv.example("[\"__name__=temperature\"]")
      $Bv.doc("Each is a label, one of = != =~ !~, and a value or regular expression. One space after the operator is skipped.");
  from @1 :Int64 $Bv.instant $Bv.doc("Inclusive. Defaults to 24 hours before until.");
  until @2 :Int64 $Bv.instant $Bv.doc("Exclusive. Defaults to the end of the current minute.");
}

struct BvSelectedSeries {
  labels @0 :List(BvSeriesTag) $Bv.doc("Sorted by key.");
  timesMs @1 :List(Int64) $Bv.doc("Ascending milliseconds since 1970. Of several points in a millisecond, the last is returned.");
  values @2 :List(Float64);
}

struct BvSelectedSeriesList {
  items @0 :List(BvSelectedSeries) $Bv.doc("Sorted by labels. Series without numbers in the range are omitted.");
  selected @1 :UInt32 $Bv.doc("How many series matched.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct TelemetryRejection {
  code @0 :Text;
  count @1 :UInt64;
  lastAt @2 :Int64 $Bv.instant;
  series @3 :Text $Bv.doc("The series of the last such point; may be empty.");
  message @4 :Text $Bv.doc("Why the last such point was rejected.");
}

struct ListRejectedPoints $Bv.doc("How many points of a device were rejected, by reason.") $Bv.rejects([.notOwner])
    $Bv.route(method = "GET", path = "/api/bv/telemetry/devices/{device}/rejections") $Bv.scope("telemetry:read") $Bv.answers("RejectedPointsList") {
  device @0 :Text $Bv.entityId $Bv.example("\"shelf-7\"");
}

struct RejectedPointsList {
  total @0 :UInt64;
  items @1 :List(TelemetryRejection);
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}
