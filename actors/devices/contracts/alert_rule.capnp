# An alert rule for one device, or for each device of a group. The devices' monitors evaluate it (monitor.capnp).
@0xcc016e625ab0d5de;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::devices::alert_rule::wire");
$Bv.aggregate(name = "bv_alert_rule", domain = "devices");

enum ConditionKind {
  above @0;
  below @1;
  equal @2;
  notEqual @3;
  silent @4;
  anomaly @5;
}

enum Match {
  all @0;
  any @1;
}

enum Severity {
  warning @0;
  critical @1;
  info @2;
}

struct Condition {
  kind @0 :ConditionKind;
  series @1 :Text $Bv.maxLength(1024) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"temperature\"") $Bv.doc("With `silent`, empty means all series.");
  value @2 :Float64 = -1e308 $Bv.example("-15")
      $Bv.doc("The value to compare with, which a comparison requires. With `anomaly`, the least score from 0 to 1; 0 or none selects 0.5. -1e308 stands for none.");
  silentSeconds @3 :UInt32 $Bv.max(31622400) $Bv.doc("With `silent`: the time without a point.");
}

struct Definition {
  name @0 :Text $Bv.minLength(1) $Bv.maxLength(80) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Freezer too warm\"");
  device @1 :Text $Bv.maxLength(100) $Bv.example("\"\"") $Bv.doc("Set either this or `group`.");
  group @2 :Text $Bv.maxLength(100) $Bv.example("\"freezers\"");
  conditions @3 :List(Condition) $Bv.minLength(1) $Bv.maxLength(8) $Bv.example("[{\"kind\": \"above\", \"series\": \"temperature\", \"value\": -15}]");
  match @4 :Match;
  raiseAfterSeconds @5 :UInt32 $Bv.max(31622400) $Bv.doc("How long the conditions must hold before an alert is raised.");
  clearAfterSeconds @6 :UInt32 $Bv.max(31622400) $Bv.doc("How long they must not hold before the alert is cleared.");
  severity @7 :Severity;
  notify @8 :List(Recipient) $Bv.maxLength(10);
}

struct Recipient {
  user @0 :Text $Bv.maxLength(128) $Bv.doc("A principal, who gets push and live notifications and whose preferences apply.");
  email @1 :Text $Bv.maxLength(254) $Bv.pattern("([A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]+@[A-Za-z0-9-]+(\\.[A-Za-z0-9-]+)*)?") $Bv.example("\"ops@shop.example\"");
}

struct State $Bv.doc("The alert rule.") $Bv.route(method = "GET", path = "/api/bv/alert-rules/{id}") $Bv.scope("alerts:read")
    $Bv.grants(role = "staff", scopes = ["alerts:read", "alerts:write"]) {
  definition @0 :Definition;
  removed @1 :Bool $Bv.tombstone;
}

struct Remove {}

const ruleUnknown :Bv.Rejection = (code = "alert_rule_unknown", why = "There is no such alert rule.");
const ruleInvalid :Bv.Rejection = (code = "alert_rule_invalid", why = "The target, a condition or a recipient is incomplete or contradictory.");
const deviceUnknown :Bv.Rejection = (code = "device_unknown", why = "No device is registered with this ID.");
const groupUnknown :Bv.Rejection = (code = "device_group_unknown", why = "There is no such device group.");
const tooManyRules :Bv.Rejection = (code = "too_many_alert_rules", why = "A device or group has at most 32 rules.");

struct Command {
  union {
    put @0 :Definition $Bv.scope("alerts:manage") $Bv.doc("Creates or replaces the rule.")
        $Bv.rejects([.ruleInvalid, .deviceUnknown, .groupUnknown, .tooManyRules]) $Bv.route(method = "PUT", path = "/api/bv/alert-rules/{id}");
    remove @1 :Remove $Bv.scope("alerts:manage") $Bv.doc("Removes the rule and clears its alerts.")
        $Bv.rejects([.ruleUnknown]) $Bv.route(method = "DELETE", path = "/api/bv/alert-rules/{id}");
  }
}

struct Target { device @0 :Text; group @1 :Text; }

struct Defined { definition @0 :Definition; previous @1 :Target $Bv.doc("Empty for a new rule."); }
struct Removed { previous @0 :Target; }

struct Event {
  union {
    defined @0 :Defined;
    removed @1 :Removed;
  }
}
