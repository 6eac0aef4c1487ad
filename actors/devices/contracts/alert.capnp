# One occurrence of an alert rule on one device.
#
#   raise ──▶ RAISED ──acknowledge──▶ ACKNOWLEDGED
#                └──── resolve, clear ────┴──────────▶ CLEARED
@0xa362b4eaadec870e;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Rule = import "/actors/devices/contracts/alert_rule.capnp";

$Cxx.namespace("bv::devices::alert::wire");
$Bv.aggregate(name = "bv_alert", domain = "devices");

enum Status {
  none @0;
  raised @1;
  acknowledged @2;
  cleared @3;
}

struct Cause {
  device @0 :Text;
  rule @1 :Text;
  name @2 :Text $Bv.doc("The rule's name.");
  severity @3 :Rule.Severity;
  detail @4 :Text $Bv.doc("The conditions that held, with their values.");
}

struct State $Bv.exportable $Bv.doc("The alert.") $Bv.route(method = "GET", path = "/api/bv/alerts/{id}") $Bv.scope("alerts:read") {
  cause @0 :Cause;
  status @1 :Status;
  raisedAt @2 :Int64 $Bv.instant;
  acknowledgedAt @3 :Int64 $Bv.instant;
  acknowledgedBy @4 :Text;
  clearedAt @5 :Int64 $Bv.instant;
  clearedBy @6 :Text $Bv.doc("Empty if the conditions ended or the rule no longer applies.");
}

struct Raise { cause @0 :Cause; notify @1 :List(Rule.Recipient); at @2 :Int64 $Bv.instant; }
struct Resolve { at @0 :Int64 $Bv.instant; }
struct Acknowledge {}
struct Clear {}

const alertUnknown :Bv.Rejection = (code = "alert_unknown", why = "There is no such alert.");

struct Command {
  union {
    raise @0 :Raise $Bv.internal $Bv.doc("Creates the alert. No effect if it exists.");
    resolve @1 :Resolve $Bv.internal $Bv.doc("Clears the alert because its conditions ended.") $Bv.rejects([.alertUnknown]);
    acknowledge @2 :Acknowledge $Bv.scope("alerts:write") $Bv.doc("Records that somebody has seen the alert. No effect the second time.")
        $Bv.rejects([.alertUnknown]) $Bv.route(method = "POST", path = "/api/bv/alerts/{id}/acknowledge");
    clear @3 :Clear $Bv.scope("alerts:write") $Bv.doc("Clears the alert. The rule raises the next one after its conditions have ended and hold again.")
        $Bv.rejects([.alertUnknown]) $Bv.route(method = "POST", path = "/api/bv/alerts/{id}/clear");
  }
}

struct Raised { alert @0 :Text; cause @1 :Cause; notify @2 :List(Rule.Recipient); at @3 :Int64 $Bv.instant; }
struct Acknowledged { by @0 :Text; at @1 :Int64 $Bv.instant; }
struct Cleared { by @0 :Text; at @1 :Int64 $Bv.instant; }

struct Event {
  union {
    raised @0 :Raised;
    acknowledged @1 :Acknowledged;
    cleared @2 :Cleared;
  }
}
