# Whether and how payments are scored for fraud. There are two policies, `checkout` and `wallet`.
@0x8b10de585e3a731b;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::risk::fraud_policy::wire");
$Bv.aggregate(name = "bv_fraud_policy", domain = "fraud");

struct ExchangeRate {
  currency @0 :Text $Bv.minLength(3) $Bv.maxLength(3) $Bv.example("\"HUF\"");
  perDollar @1 :Float64 $Bv.doc("The major units that equal one US dollar.") $Bv.example("350");
}

struct Policy {
  model @0 :Text $Bv.entityId $Bv.example("\"checkout\"")
      $Bv.doc("The model's name. While it has no current version, features are recorded and every payment is allowed.");
  reviewAbove @1 :Float64 = 0.5 $Bv.doc("A payment with a higher score is held for review.") $Bv.example("0.5");
  declineAbove @2 :Float64 = 1 $Bv.doc("A payment with a higher score is declined. With 1, none is.") $Bv.example("0.95");
  reviewMinutes @3 :UInt32 = 1440 $Bv.min(1) $Bv.max(4320) $Bv.doc("How long a held payment waits for staff.") $Bv.example("1440");
  approveOnExpiry @4 :Bool $Bv.doc("A payment that nobody has reviewed in time proceeds. By default it is declined.");
  rates @5 :List(ExchangeRate) $Bv.maxLength(200) $Bv.example("[{\"currency\": \"HUF\", \"perDollar\": 350}]")
      $Bv.doc("Adds to the built-in exchange rates, or overrides them. Without a rate, the amount features are missing.");
}

struct State $Bv.doc("A fraud policy.")
    $Bv.route(method = "GET", path = "/api/bv/fraud/policies/{id}") $Bv.scope("bv_fraud:read")
    $Bv.grants(role = "staff", scopes = ["bv_fraud:read:any"]) {
  policy @0 :Policy $Bv.optional $Bv.doc("Absent while scoring is off.");
}

struct Disable {}

const fraudPolicyInvalid :Bv.Rejection = (code = "fraud_policy_invalid", why = "The ID is neither `checkout` nor `wallet`, the thresholds are out of order, or an exchange rate is invalid.");

struct Command {
  union {
    enable @0 :Policy $Bv.scope("bv_fraud:manage")
        $Bv.doc("Switches scoring on, or replaces the policy. Payments that are already held keep their terms.")
        $Bv.rejects([.fraudPolicyInvalid]) $Bv.route(method = "PUT", path = "/api/bv/fraud/policies/{id}");
    disable @1 :Disable $Bv.scope("bv_fraud:manage")
        $Bv.doc("Switches scoring off. Payments that are already held still need their review.")
        $Bv.route(method = "DELETE", path = "/api/bv/fraud/policies/{id}");
  }
}

struct Enabled { policy @0 :Policy; }
struct Disabled {}

struct Event {
  union {
    enabled @0 :Enabled;
    disabled @1 :Disabled;
  }
}
