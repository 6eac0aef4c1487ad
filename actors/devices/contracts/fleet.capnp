# Lists of devices, groups, alert rules, shelves and alerts.
@0xc69dcc3a9e306865;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Alert = import "/actors/devices/contracts/alert.capnp";
using Monitor = import "/actors/devices/contracts/monitor.capnp";

$Cxx.namespace("bv::devices::fleet::wire");

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");

struct BvDeviceRow {
  id @0 :Text;
  name @1 :Text;
  group @2 :Text;
  tags @3 :List(Text);
  disabled @4 :Bool;
  registeredAt @5 :Int64 $Bv.instant;
  openAlerts @6 :UInt32;
}

struct ListBvDevices $Bv.doc("Devices, by ID. A search may return a short or empty page that has a `nextCursor`.") $Bv.rejects([.cursorInvalid]) $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/bv/devices") $Bv.scope("devices:read") $Bv.answers("BvDevicesPage") {
  q @0 :Text $Bv.optional $Bv.maxLength(200) $Bv.doc("Words that must all occur in the ID, name or tags, ignoring case and accents.");
  group @1 :Text $Bv.optional $Bv.maxLength(100);
  alerting @2 :Bool $Bv.doc("Only devices with open alerts.");
  limit @3 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @4 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct BvDevicesPage {
  items @0 :List(BvDeviceRow);
  nextCursor @1 :Text $Bv.optional;
  devices @2 :UInt64 $Bv.doc("Number of registered devices, regardless of the filters.");
  openAlerts @3 :UInt64 $Bv.doc("Number of open alerts, regardless of the filters.");
  lag @4 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct BvDeviceGroupRow {
  id @0 :Text;
  name @1 :Text;
  devices @2 :UInt64;
  hasKey @3 :Bool;
  hasAuthority @4 :Bool;
}

struct ListBvDeviceGroups $Bv.doc("Device groups, by ID.") $Bv.rejects([.cursorInvalid]) $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/bv/device-groups") $Bv.scope("devices:read") $Bv.answers("BvDeviceGroupsPage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct BvDeviceGroupsPage {
  items @0 :List(BvDeviceGroupRow);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct ListBvAlertRules $Bv.doc("Alert rules, by ID.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/bv/alert-rules") $Bv.scope("alerts:read") $Bv.answers("BvAlertRulesPage") {
  device @0 :Text $Bv.optional $Bv.maxLength(100) $Bv.doc("Only the rules of this device and of its group.");
  limit @1 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct BvAlertRulesPage {
  items @0 :List(Monitor.PlannedRule);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct ListBvShelves $Bv.doc("Shelves with sensors, by ID.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/bv/shelves") $Bv.scope("inventory:read") $Bv.answers("BvShelvesPage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct BvShelvesPage {
  items @0 :List(Monitor.PlannedShelf);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct BvAlertRow {
  id @0 :Text;
  cause @1 :Alert.Cause;
  status @2 :Alert.Status;
  raisedAt @3 :Int64 $Bv.instant;
  acknowledgedAt @4 :Int64 $Bv.instant;
  acknowledgedBy @5 :Text;
  clearedAt @6 :Int64 $Bv.instant;
  clearedBy @7 :Text;
}

struct ListBvAlerts $Bv.doc("Alerts, newest first.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/bv/alerts") $Bv.scope("alerts:read") $Bv.answers("BvAlertsPage") {
  device @0 :Text $Bv.optional $Bv.maxLength(100);
  open @1 :Bool $Bv.doc("Only alerts that are raised or acknowledged.");
  limit @2 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @3 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct BvAlertsPage {
  items @0 :List(BvAlertRow);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

# A row of the read models.
struct Counter { value @0 :Int64; }
