# The experiments that one user has been exposed to, under the user's ID.
@0xe46a7c31b90d2f02;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::experiments::participant::wire");
$Bv.aggregate(name = "bv_participant", domain = "experiments");

struct Exposure {
  experiment @0 :Text;
  run @1 :UInt32;
  variant @2 :Text;
  goalReported @3 :Bool;
}

struct State $Bv.doc("Your latest exposure to each experiment.")
    $Bv.route(method = "GET", path = "/api/bv/exposures", entity = principal) $Bv.scope("bv_experiment:join")
    $Bv.grants(role = "guest", scopes = ["bv_experiment:join"])
    $Bv.grants(role = "customer", scopes = ["bv_experiment:join"])
    $Bv.grants(role = "staff", scopes = ["bv_experiment:join"]) {
  exposures @0 :List(Exposure) $Bv.key("experiment");
}

struct Expose { experiment @0 :Text $Bv.entityId $Bv.example("\"feed-ranking\""); }
struct ReportGoal { experiment @0 :Text $Bv.entityId $Bv.example("\"feed-ranking\""); }

const experimentNotAssigned :Bv.Rejection = (code = "experiment_not_assigned", why = "The experiment is not running, or you are not in its share of users.");

struct Command {
  union {
    expose @0 :Expose $Bv.scope("bv_experiment:join")
        $Bv.doc("Records that you have seen your variant. Only the first exposure to a run is recorded, and none once the run is full.")
        $Bv.rejects([.experimentNotAssigned])
        $Bv.route(method = "POST", path = "/api/bv/exposures", entity = principal);
    reportGoal @1 :ReportGoal $Bv.scope("bv_experiment:join")
        $Bv.doc("Records that you have reached the goal `reported`. It has no effect before an exposure, or a second time.")
        $Bv.route(method = "POST", path = "/api/bv/exposures/{experiment}/goal", entity = principal);
  }
}

struct Exposed { experiment @0 :Text; run @1 :UInt32; variant @2 :Text; }
struct GoalReported { experiment @0 :Text; }

struct Event {
  union {
    exposed @0 :Exposed;
    goalReported @1 :GoalReported;
  }
}
