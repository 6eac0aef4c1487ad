# A schedule starts a saga at the times of a rule. Its ID is its name.
#
#   time due ──▶ MISSED
#       │
#       ▼
#     queued ──▶ SKIPPED            a trigger is queued too
#       │
#       ▼
#    admitted ──▶ STARTED or FAILED
#
# A run is requested only after `admitted` is committed, and nothing takes that event back. So a time is never both
# skipped and started, and after a crash the same run is requested again.
@0xb1e7c0a1d5f06301;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::sagas::schedule::wire");
$Bv.aggregate(name = "bv_schedule", domain = "sagas");

enum OverlapPolicy {
  skip @0;     # start no run while the previous one is unfinished
  queue @1;    # start it when the previous one has ended
  allow @2;    # start it at once
  replace @3;  # cancel the previous one, and start when it has ended
}

enum MissedPolicy {
  latest @0;  # run the latest of the times that passed during an outage
  skip @1;    # run none of them
  all @2;     # run the last `catchUpMax` of them, oldest first
}

enum Outcome {
  started @0;
  skipped @1;
  missed @2;
  failed @3;
}

struct Settings {
  rule @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"0 9 1 * *\"")
      $Bv.doc("A cron expression, an interval such as `every 5 minutes`, or a calendar rule such as `every month on day 1 at 09:00`.");
  zone @1 :Text $Bv.maxLength(64) $Bv.example("\"Europe/Berlin\"") $Bv.doc("An IANA time zone. Empty means UTC.");
  saga @2 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.example("\"billing\"") $Bv.doc("The name of the saga to start.");
  input @3 :Text $Bv.maxLength(16384) $Bv.example("\"{}\"") $Bv.doc("The saga's input, as a JSON object. Empty means `{}`.");
  timeField @4 :Text $Bv.maxLength(64) $Bv.example("\"period\"")
      $Bv.doc("A field of the input that receives the scheduled time in RFC 3339. Empty for none.");
  overlap @5 :OverlapPolicy $Bv.doc("What happens when a time is due while the previous run is unfinished.");
  missed @6 :MissedPolicy $Bv.doc("Which of the times that passed during an outage are run.");
  catchUpMax @7 :UInt16 = 100 $Bv.min(1) $Bv.max(100) $Bv.doc("With `missed = all`: the maximum number of missed times to run.");
}

struct Time { at @0 :Int64 $Bv.instant; }

struct Due {
  scheduledAt @0 :Int64 $Bv.instant;
  trigger @1 :UInt64 $Bv.doc("The number of the manual trigger; 0 for a time of the rule.");
  catchUp @2 :Bool $Bv.doc("A missed time. It waits for the previous run, and is neither skipped nor replaces it.");
  queuedAt @3 :Int64 $Bv.instant;
}

struct Start {
  due @0 :Due;
  runId @1 :Text;
  saga @2 :Text;
  input @3 :Text;
}

struct Entry {
  outcome @0 :Outcome;
  scheduledAt @1 :Int64 $Bv.instant $Bv.doc("For missed times, the first of them.");
  trigger @2 :UInt64 $Bv.doc("The number of the manual trigger; 0 for a time of the rule.");
  runId @3 :Text $Bv.doc("The ID of the saga, if one was started.");
  reason @4 :Text $Bv.doc("Why no run was started.");
  at @5 :Int64 $Bv.instant;
}

struct Counts {
  started @0 :UInt64;
  skipped @1 :UInt64;
  missed @2 :UInt64;
  failed @3 :UInt64;
}

struct State $Bv.doc("The schedule.") $Bv.route(method = "GET", path = "/api/bv/schedules/{id}") $Bv.scope("saga:read") {
  settings @0 :Settings;
  declared @1 :Bool $Bv.doc("The program's code declares it, so commands cannot change or remove it.");
  paused @2 :Bool;
  pauseReason @3 :Text;
  upcoming @4 :List(Time) $Bv.doc("The next five times. Empty while it is paused.");
  queue @5 :List(Due) $Bv.doc("Times and triggers that wait for the previous run.");
  starting @6 :Start $Bv.optional $Bv.doc("The run that is being started.");
  recent @7 :List(Entry) $Bv.doc("The last 20 outcomes, newest first.");
  counts @8 :Counts;
  triggers @9 :UInt64 $Bv.doc("The number of the last manual trigger.");
  previousRun @10 :Text $Bv.internal $Bv.doc("The last run, until it is known to have ended.");
  handledThrough @11 :Int64 $Bv.instant $Bv.internal $Bv.doc("No time up to this one becomes due any more. It decreases only when the schedule is reset after a clock was set back.");
  removed @12 :Bool $Bv.tombstone;
}

struct Pause { reason @0 :Text $Bv.maxLength(200) $Bv.example("\"price review\""); }
struct Resume {}
struct Trigger { scheduledAt @0 :Int64 $Bv.instant $Bv.doc("The scheduled time that the run is given. Default: now."); }
struct Remove {}
struct Declare { settings @0 :Settings; }
struct Undeclare {}
struct Tick {}
struct ObserveRun { runId @0 :Text $Bv.maxLength(128); ended @1 :Bool; }
struct ReportStart { runId @0 :Text $Bv.maxLength(128); failure @1 :Text $Bv.optional $Bv.maxLength(1000); }

const scheduleUnknown :Bv.Rejection = (code = "schedule_unknown", why = "There is no such schedule.");
const scheduleDeclared :Bv.Rejection = (code = "schedule_declared", why = "The schedule is declared in code: change it there, or pause it.");
const ruleInvalid :Bv.Rejection = (code = "schedule_rule_invalid", why = "The rule is malformed or never fires.");
const zoneUnknown :Bv.Rejection = (code = "schedule_zone_unknown", why = "There is no such time zone.");
const sagaUnknown :Bv.Rejection = (code = "schedule_saga_unknown", why = "The node has no saga with this name.");
const inputInvalid :Bv.Rejection = (code = "schedule_input_invalid", why = "The input is not valid for the saga.");
const queueFull :Bv.Rejection = (code = "schedule_queue_full", why = "The maximum number of runs are waiting to start.");

struct Command {
  union {
    set @0 :Settings $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Creates the schedule, or replaces its settings. A new rule applies from now on.")
        $Bv.rejects([.scheduleDeclared, .ruleInvalid, .zoneUnknown, .sagaUnknown, .inputInvalid])
        $Bv.route(method = "PUT", path = "/api/bv/schedules/{id}");
    pause @1 :Pause $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Stops starting runs, and skips the queued times. Runs that have started continue.")
        $Bv.rejects([.scheduleUnknown]) $Bv.route(method = "POST", path = "/api/bv/schedules/{id}/pause");
    resume @2 :Resume $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Continues with the next time. Times during the pause are not run.")
        $Bv.rejects([.scheduleUnknown]) $Bv.route(method = "POST", path = "/api/bv/schedules/{id}/resume");
    trigger @3 :Trigger $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Requests an additional run, also while the schedule is paused. The overlap policy applies.")
        $Bv.rejects([.scheduleUnknown, .queueFull])
        $Bv.route(method = "POST", path = "/api/bv/schedules/{id}/trigger", success = 202);
    remove @4 :Remove $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Removes the schedule. Runs that have started continue.")
        $Bv.rejects([.scheduleUnknown, .scheduleDeclared]) $Bv.route(method = "DELETE", path = "/api/bv/schedules/{id}");
    declare @5 :Declare $Bv.internal $Bv.doc("Installs a declaration of the program's code.")
        $Bv.rejects([.ruleInvalid, .zoneUnknown]);
    undeclare @6 :Undeclare $Bv.internal $Bv.doc("Removes the schedule if it is a declared one.");
    tick @7 :Tick $Bv.internal $Bv.timer $Bv.doc("Handles the times that are due.");
    observeRun @8 :ObserveRun $Bv.internal $Bv.doc("Reports whether the previous run has ended.");
    reportStart @9 :ReportStart $Bv.internal $Bv.doc("Reports the result of starting the admitted run.");
  }
}

struct Configured { settings @0 :Settings; declared @1 :Bool; }
struct Planned { after @0 :Int64 $Bv.instant; upcoming @1 :List(Time); }
struct Missed { first @0 :Int64 $Bv.instant; count @1 :UInt64; at @2 :Int64 $Bv.instant; }
struct Queued { due @0 :Due; }
struct Skipped { due @0 :Due; reason @1 :Text; at @2 :Int64 $Bv.instant; }
struct RunEnded { runId @0 :Text; }
struct Admitted { start @0 :Start; }
struct Started { due @0 :Due; runId @1 :Text; at @2 :Int64 $Bv.instant; }
struct Failed { due @0 :Due; reason @1 :Text; at @2 :Int64 $Bv.instant; }
struct Paused { reason @0 :Text; }
struct Resumed {}
struct Removed {}

struct Event {
  union {
    configured @0 :Configured;
    planned @1 :Planned;
    missed @2 :Missed;
    queued @3 :Queued;
    skipped @4 :Skipped;
    runEnded @5 :RunEnded;
    admitted @6 :Admitted;
    started @7 :Started;
    failed @8 :Failed;
    paused @9 :Paused;
    resumed @10 :Resumed;
    removed @11 :Removed;
  }
}
