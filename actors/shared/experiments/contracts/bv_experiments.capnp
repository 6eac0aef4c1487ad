# The queries and rows of the read model `bv_experiments`.
@0xe46a7c31b90d2f03;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Experiment = import "/actors/shared/experiments/contracts/experiment.capnp";

$Cxx.namespace("bv::experiments::results::wire");

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");

enum Verdict {
  collecting @0;
  waiting @1;
  stoppedEarly @2;
  splitSkewed @3;
  noDifference @4;
  different @5;
}

struct Interval $Bv.doc("An estimate and its confidence interval, as fractions.") {
  estimate @0 :Float64;
  low @1 :Float64;
  high @2 :Float64;
}

struct Arm {
  variant @0 :Text;
  participants @1 :UInt32;
  conversions @2 :UInt32 $Bv.doc("The participants who reached the goal in time.");
  rate @3 :Interval $Bv.doc("With a 95 % interval.");
  difference @4 :Interval $Bv.optional
      $Bv.doc("This rate minus the control's, with the verdicts noDifference and different. The intervals of all arms hold together with 95 %.");
}

struct Run {
  experiment @0 :Text;
  number @1 :UInt32;
  plan @2 :Experiment.Plan;
  arms @3 :List(Arm) $Bv.doc("In the order of the plan.");
  startedAt @4 :Int64 $Bv.instant;
  stoppedAt @5 :Int64 $Bv.instant $Bv.doc("Absent while it runs.");
  windowsEndAt @6 :Int64 $Bv.instant $Bv.doc("When the time of the last participant so far ends.");
  splitP @7 :Float64 $Bv.doc("The chance that the arms' sizes differ from their weights this much or more.");
  skewed @8 :Bool $Bv.doc("splitP is below 0.001, so exposures are probably lost in some arm.");
  verdict @9 :Verdict;
}

struct ListBvExperiments $Bv.doc("The runs of all experiments with their results, by experiment and newest first.")
    $Bv.rejects([.cursorInvalid]) $Bv.route(method = "GET", path = "/api/bv/experiments") $Bv.scope("bv_experiment:read") $Bv.answers("Runs") {
  limit @0 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct Runs {
  items @0 :List(Run);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct GetBvAssignment $Bv.doc("Your variant of a feature. It records no exposure.")
    $Bv.route(method = "GET", path = "/api/bv/assignment") $Bv.scope("bv_experiment:join") $Bv.answers("Assignment") {
  experiment @0 :Text $Bv.entityId $Bv.example("\"feed-ranking\"");
}

struct Assignment {
  variant @0 :Text $Bv.optional $Bv.doc("Absent if the experiment is not running, or you are not in its share of users.");
}

# Rows. views/read_model.cpp lists their keys.

struct Window $Bv.doc("A participant's time to reach a goal.") {
  experiment @0 :Text;
  run @1 :UInt32;
  arm @2 :UInt32;
  goal @3 :Experiment.Goal;
  until @4 :Int64 $Bv.instant;
}
struct Windows { open @0 :List(Window); }
struct Buyer { user @0 :Text; }
struct Running { count @0 :UInt32; }

struct Like $Bv.doc("What is read of the feed's event likeSet.") { liked @0 :Bool; }
