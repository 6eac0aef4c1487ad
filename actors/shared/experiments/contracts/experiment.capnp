# An experiment on one feature, whose name is the entity's ID. Each start begins a new run with a new assignment, so two
# runs on the same feature never overlap.
@0xe46a7c31b90d2f01;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::experiments::experiment::wire");
$Bv.aggregate(name = "bv_experiment", domain = "experiments");

enum Goal {
  purchase @0;
  feedLike @1;
  feedComment @2;
  reported @3;
}

struct Arm $Bv.doc("A variant, and its part of the participants.") {
  variant @0 :Text $Bv.minLength(1) $Bv.maxLength(40) $Bv.pattern("[a-z0-9-]+") $Bv.example("\"control\"");
  weight @1 :UInt32 = 1 $Bv.min(1) $Bv.max(100) $Bv.doc("Relative to the other arms.");
}

struct Plan {
  arms @0 :List(Arm) $Bv.minLength(2) $Bv.maxLength(4) $Bv.example("[{\"variant\": \"control\"}, {\"variant\": \"fresh\"}]")
      $Bv.doc("The first is the control, with which the others are compared.");
  goal @1 :Goal;
  size @2 :UInt32 $Bv.min(100) $Bv.max(10000000) $Bv.example("2000") $Bv.doc("The number of participants in all arms together.");
  windowSeconds @3 :UInt32 = 86400 $Bv.min(1) $Bv.max(7776000) $Bv.doc("The time that a participant has to reach the goal after the first exposure.");
  sharePercent @4 :UInt32 = 100 $Bv.min(1) $Bv.max(100) $Bv.doc("The share of users who take part.");
}

struct State $Bv.doc("The plan of an experiment's latest run.")
    $Bv.route(method = "GET", path = "/api/bv/experiments/{id}") $Bv.scope("bv_experiment:read")
    $Bv.grants(role = "staff", scopes = ["bv_experiment:read", "bv_experiment:write"]) {
  run @0 :UInt32 $Bv.doc("Counts from 1.");
  running @1 :Bool;
  plan @2 :Plan;
}

struct Start { plan @0 :Plan; }
struct Widen { sharePercent @0 :UInt32 $Bv.min(1) $Bv.max(100) $Bv.example("100"); }
struct Stop {}

const experimentRunning :Bv.Rejection = (code = "experiment_running", why = "The experiment's previous run has not been stopped.");
const experimentNotRunning :Bv.Rejection = (code = "experiment_not_running", why = "The experiment was never started, or has been stopped.");
const experimentArmsInvalid :Bv.Rejection = (code = "experiment_arms_invalid", why = "Two arms have the same variant, or an arm would get fewer than 50 participants.");
const experimentNarrowed :Bv.Rejection = (code = "experiment_narrowed", why = "The share of a running experiment cannot be lowered.");

struct Command {
  union {
    start @0 :Start $Bv.scope("bv_experiment:write") $Bv.doc("Starts a new run.")
        $Bv.rejects([.experimentRunning, .experimentArmsInvalid])
        $Bv.route(method = "POST", path = "/api/bv/experiments/{id}/start");
    widen @1 :Widen $Bv.scope("bv_experiment:write") $Bv.doc("Raises the share of users who take part. Nobody changes arms.")
        $Bv.rejects([.experimentNotRunning, .experimentNarrowed])
        $Bv.route(method = "POST", path = "/api/bv/experiments/{id}/widen");
    stop @2 :Stop $Bv.scope("bv_experiment:write") $Bv.doc("Ends the run. All users get the feature's default again.")
        $Bv.rejects([.experimentNotRunning])
        $Bv.route(method = "POST", path = "/api/bv/experiments/{id}/stop");
  }
}

struct Started { run @0 :UInt32; plan @1 :Plan; }
struct Widened { sharePercent @0 :UInt32; }
struct Stopped {}

struct Event {
  union {
    started @0 :Started;
    widened @1 :Widened;
    stopped @2 :Stopped;
  }
}
