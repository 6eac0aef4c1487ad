# Evaluates the alert rules and shelves of the device with the same ID. Points and timers reach this one entity, so
# they are handled in one order. No read model depends on its events, so retention can drop them.
@0xbbc0f8e836fbf85c;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Alert = import "/actors/devices/contracts/alert.capnp";
using Rule = import "/actors/devices/contracts/alert_rule.capnp";
using Shelf = import "/actors/devices/contracts/shelf.capnp";

$Cxx.namespace("bv::devices::monitor::wire");
$Bv.aggregate(name = "bv_monitor", domain = "devices", snapshotEvery = 500);

struct PlannedRule { id @0 :Text; definition @1 :Rule.Definition; }
struct PlannedShelf { id @0 :Text; mapping @1 :Shelf.Mapping; }

struct Plan $Bv.doc("The rules and shelves that apply to a device.") {
  generation @0 :Int64 $Bv.internal $Bv.doc("Orders plans: a monitor ignores a plan that is older than its own.");
  rules @1 :List(PlannedRule) $Bv.key("id");
  shelves @2 :List(PlannedShelf) $Bv.key("id");
}

struct SeriesStatus {
  name @0 :Text $Bv.doc("Empty for the device as a whole.");
  time @1 :Int64 $Bv.instant $Bv.doc("Of the newest point. Points up to this time are ignored, except its correction.");
  value @2 :Float64;
  score @3 :Float64 $Bv.doc("The newest point's anomaly score, if a rule needs it.");
  arrivedAt @4 :Int64 $Bv.instant $Bv.doc("When the last point was stored.");
  heardAt @5 :Int64 $Bv.instant $Bv.doc("When the monitor received that point, or began to watch the series. Silence counts from here.");
  removedAt @6 :Int64 $Bv.instant $Bv.doc("When the series was last removed from the store.");
  # Versions of the device's partition in the series store. They tell a change that is delivered again from a new one.
  storeVersion @7 :UInt64 $Bv.internal;    # of the last point
  deletedVersion @8 :UInt64 $Bv.internal;  # of the last deletion that included the newest point
}

struct Pending $Bv.doc("A change that takes effect if it lasts.") {
  pointTime @0 :Int64 $Bv.instant $Bv.doc("A point with this time or a later one confirms it. Absent if no point caused it.");
  dueAt @1 :Int64 $Bv.instant $Bv.doc("The timer confirms it at this time.");
}

struct RuleStatus {
  id @0 :Text;
  alert @1 :Text $Bv.doc("The alert that was raised for the current occurrence; empty if there is none.");
  pending @2 :Pending $Bv.optional;
  graceUntil @3 :Int64 $Bv.instant $Bv.doc("After an outage, silence raises no alert before this time.");
  since @4 :Int64 $Bv.instant $Bv.doc("When the rule's conditions began to apply. Earlier silence does not count.");
  dismissed @5 :Bool $Bv.doc("A user has cleared the alert, so the occurrence ends as soon as the conditions do.");
  resumedAt @6 :Int64 $Bv.instant $Bv.doc("When the conditions last held again after a break that did not clear the alert.");
}

struct ShelfStatus {
  id @0 :Text;
  units @1 :Int64 = -1 $Bv.doc("The count that the inventory has; -1 before the first.");
  pendingUnits @2 :Int64;
  pending @3 :Pending $Bv.optional;
}

struct Detector { series @0 :Text; model @1 :Data; }

struct State $Bv.doc("The progress of a device's alert rules and shelves.")
    $Bv.route(method = "GET", path = "/api/bv/devices/{id}/monitor") $Bv.scope("alerts:read") {
  plan @0 :Plan;
  series @1 :List(SeriesStatus) $Bv.key("name");
  rules @2 :List(RuleStatus) $Bv.key("id");
  shelves @3 :List(ShelfStatus) $Bv.key("id");
  evaluatedAt @4 :Int64 $Bv.instant;
  detectors @5 :List(Detector) $Bv.key("series") $Bv.internal;
}

struct Point { time @0 :Int64 $Bv.instant; value @1 :Float64; replaces @2 :Bool; }
struct DeletedRange { from @0 :Int64 $Bv.instant; until @1 :Int64 $Bv.instant; storeVersion @2 :UInt64; }
struct SeriesPoints {
  name @0 :Text;
  arrivedAt @1 :Int64 $Bv.instant;
  points @2 :List(Point);
  removedAt @3 :Int64 $Bv.instant $Bv.doc("Set if the series was removed before these points.");
  storeVersion @4 :UInt64 $Bv.doc("Of the last point.");
  isOffline @5 :Bool $Bv.doc("All these points report that the device is gone, so they do not end a silence.");
  deleted @6 :List(DeletedRange) $Bv.doc("None of the points was deleted with these.");
}

struct Observe {
  plan @0 :Plan;
  series @1 :List(SeriesPoints) $Bv.key("name") $Bv.doc("Empty if only the plan may have changed.");
}
struct Wake {}
struct Dismiss { rule @0 :Text; alert @1 :Text; at @2 :Int64 $Bv.instant; }

struct Command {
  union {
    observe @0 :Observe $Bv.internal $Bv.doc("Adopts the plan and evaluates the points. No effect the second time.");
    wake @1 :Wake $Bv.internal $Bv.timer $Bv.doc("Sent by the timer of the next duration or silence.");
    dismiss @2 :Dismiss $Bv.internal $Bv.doc("Notes that a user has cleared the alert. No effect the second time.");
  }
}

struct Training { series @0 :Text; values @1 :List(Float64); }

struct Planned { plan @0 :Plan; at @1 :Int64 $Bv.instant; }
struct Evaluated $Bv.doc("The lists have only the entries that changed.") {
  series @0 :List(SeriesStatus);
  rules @1 :List(RuleStatus);
  shelves @2 :List(ShelfStatus);
  training @3 :List(Training) $Bv.doc("The values that the anomaly detectors have received.");
  at @4 :Int64 $Bv.instant;
}
struct Triggered { alert @0 :Text; cause @1 :Alert.Cause; notify @2 :List(Rule.Recipient); at @3 :Int64 $Bv.instant; }
struct Recovered { alert @0 :Text; at @1 :Int64 $Bv.instant; }
struct Counted {
  sku @0 :Text;
  sensor @1 :Text $Bv.doc("SHELF/DEVICE");
  sequence @2 :UInt64;
  units @3 :UInt32;
  removed @4 :Bool $Bv.doc("The sensor no longer counts this SKU.");
}

struct Event {
  union {
    planned @0 :Planned;
    evaluated @1 :Evaluated;
    triggered @2 :Triggered;
    recovered @3 :Recovered;
    counted @4 :Counted;
  }
}
