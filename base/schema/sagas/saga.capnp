# One run of a saga. Its id is `<definition>-<business id>`: checkout-ORDER1.
#
#            last step done
#   RUNNING ───────────────────────────────▶ COMPLETED
#    │   │ refused, given up, deadline, cancel       first step undone, after a cancel
#    │   └──────────────▶ COMPENSATING ─────────────▶ COMPENSATED or CANCELLED
#    │ fails after the point of   │ an undo fails for good
#    │ no return                  ▼
#    └────────────────────────▶ PARKED ──discard──▶ DISCARDED
#                                 └──redrive──▶ where it was
#
# What a step's calls answered is journaled as facts; what is to be called next follows from the state and the
# definition. So nothing is lost if a node dies anywhere in between: the calls are made again under the same ids.
#
# A compensated child that its parent restarts, and a repeatable workflow that gets another signal, run again under
# the same ID, in a new iteration.
#
# A step list gets its steps from its definition. A workflow starts without steps, and its function adds one at a time.
@0xb1e7c0a1d5f06001;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::sagas::run::wire");
$Bv.aggregate(name = "saga", domain = "sagas");

enum Status {
  unstarted @0;  # never seen from outside
  running @1;
  compensating @2;
  completed @3;
  compensated @4;
  cancelled @5;
  parked @6;
  discarded @7;
}

enum StepStatus { pending @0; done @1; failed @2; undone @3; }

enum Cause {
  none @0;
  failure @1;   # a step was refused or given up
  deadline @2;
  cancel @3;
}

struct Fault { kind @0 :Text $Bv.doc("Kind of error, as in problem documents."); code @1 :Text; message @2 :Text; step @3 :Text; }

struct Step {
  name @0 :Text;
  status @1 :StepStatus;
  failedAttempts @2 :UInt32 $Bv.doc("Failed attempts of the action, or of the compensation once it has started.");
  retryAt @3 :Int64 $Bv.instant;
  finishedAt @4 :Int64 $Bv.instant $Bv.doc("When the step was completed or compensated.");
  fault @5 :Fault $Bv.optional $Bv.doc("The most recent error.");
  results @6 :List(Data) $Bv.internal $Bv.doc("The response to each call, from services, signals and other sagas.");
  refused @7 :List(UInt16) $Bv.internal $Bv.doc("Calls that are known to have had no effect and need no compensation.");
  renewed @8 :List(UInt16) $Bv.internal $Bv.doc("Calls that a redrive sends with a new ID, because the response to the old ID is final.");
  repairs @9 :StepRepairs $Bv.optional $Bv.internal;
}

struct SuppliedResult { call @0 :UInt16; outcome @1 :Outcome; }

# What only few steps have. The lists hold the numbers of calls.
struct StepRepairs {
  failed @0 :List(UInt16) $Bv.doc("The calls or compensations whose failure parked the run.");
  settled @1 :List(UInt16) $Bv.doc("Calls whose compensation has succeeded or was skipped.");
  supplied @2 :List(SuppliedResult);
  restarted @3 :List(UInt16) $Bv.doc("A child's call, once for each restart.");
}

struct Signal {
  name @0 :Text;
  payload @1 :Text;
  at @2 :Int64 $Bv.instant;
  request @3 :Text $Bv.optional $Bv.internal $Bv.doc("Identifies a signal whose sender waits for a response.");
}

# A workflow's response to a signal: a result, or a rejection.
struct Response { request @0 :Text; result @1 :Text $Bv.doc("JSON, or empty."); fault @2 :Fault $Bv.optional; }

struct Attribute { name @0 :Text; value @1 :Text; }

# A user other than the owner who may read the run's status and send it these signals.
struct Participant { user @0 :Text; signals @1 :List(Text); }

# A change to a workflow's function that the run follows from that step on.
struct Patch { name @0 :Text; step @1 :UInt16; }

# The progress that a step of ordinary code has last reported.
struct Heartbeat { call @0 :UInt16; details @1 :Data $Bv.internal $Bv.doc("JSON."); }

# What a workflow's function has set since its previous step. None of it is a step, so a replay does not compare it.
struct Update {
  status @0 :Text $Bv.optional;
  attributes @1 :List(Attribute) $Bv.doc("An empty value removes the attribute.");
  participants @2 :List(Participant);
  responses @3 :List(Response);
  patches @4 :List(Text);
}

# Who is told when the saga ends: another saga's step.
# Commands with an ID contain it, so its encoded size must not change.
struct Follower {
  saga @0 :Text $Bv.doc("The saga's ID.");
  step @1 :UInt16;
  branch @2 :UInt16;
  told @3 :Bool;
  iteration @4 :UInt64;
  restarts @5 :UInt16 $Bv.doc("Twice the number of restarts by that step, plus 1 if it has another left.");
}

# How a saga ended that a step of this one waits for.
struct Member {
  step @0 :UInt16;
  branch @1 :UInt16;
  status @2 :Status;
  fault @3 :Fault $Bv.optional;
  output @4 :Text $Bv.optional $Bv.doc("What its workflow function returned, as JSON.");
  iteration @5 :UInt64;
  restarts @6 :UInt16;
}

enum CallKind { none @0; entity @1; service @2; saga @3; sagaEnd @4; sagaCancel @5; http @6; query @7; state @8; code @9; }

# The stored forms of sagas::child_failure and sagas::parent_end.
enum ChildFailure { compensate @0; proceed @1; escalate @2; }
enum ParentEnd { cancelIfCompensated @0; cancel @1; abandon @2; }

# The stored form of sagas::call.
struct StoredCall {
  kind @0 :CallKind;
  name @1 :Text;
  id @2 :Text;
  body @3 :Data $Bv.internal;
  bodyIsJson @4 :Bool;
  owner @5 :Text $Bv.optional;
  signal @6 :Signal $Bv.optional;
  fault @7 :Fault $Bv.optional $Bv.doc("The call could not be built, and counts as rejected.");
  needsResult @8 :Bool $Bv.doc("A compensation that the function builds from the call's result, once it is needed.");
  restartsMax @9 :UInt16;
  onFailure @10 :ChildFailure;
  onParentEnd @11 :ParentEnd;
  onlyStarts @12 :Bool $Bv.doc("The call does not wait for its child's end.");
}

struct Retry { linear @0 :Bool; firstNs @1 :Int64; longestNs @2 :Int64; jitter @3 :Float64; attemptsMax @4 :UInt32; }

# A step that a workflow function has requested. It is stored before any of its calls is made, and has all that is
# needed to run and to compensate the step without the function.
struct Plan {
  signature @0 :Text $Bv.doc("The kind and the targets of the step. A replay must request the same.");
  source @1 :Text $Bv.doc("The file and line that requested the step.");
  calls @2 :List(StoredCall);
  compensations @3 :List(StoredCall) $Bv.doc("Empty, or one for each call.");
  signals @4 :List(Text) $Bv.doc("A step without calls waits for the first of these signals, or for `until`.");
  until @5 :Int64 $Bv.instant;
  callback @6 :Text $Bv.doc("The step creates a one-time URL that sends this signal.");
  returnsFaults @7 :Bool $Bv.doc("A failed call is returned to the function and does not start the compensation.");
  pointOfNoReturn @8 :Bool;
  retry @9 :Retry $Bv.optional;
  timeoutNs @10 :Int64;
  attemptTimeoutNs @11 :Int64;
  maxConcurrency @12 :UInt16;
  race @13 :Bool $Bv.doc("The first successful call, one of `signals`, or `until` ends the step.");
  acceptedCodes @14 :List(Text) $Bv.doc("A compensation that fails with one of these codes counts as done.");
  heartbeatTimeoutNs @15 :Int64;
}

# The result of one call or of a wait.
struct Outcome {
  fault @0 :Fault $Bv.optional;
  body @1 :Data $Bv.internal $Bv.doc("A response, a state, a signal's payload, a saga's output or a callback URL.");
  version @2 :UInt64 $Bv.doc("The entity's version, for a command or a state.");
  events @3 :List(Data) $Bv.internal $Bv.doc("The events that a command caused.");
  name @4 :Text $Bv.doc("The signal that ended a wait, or the final status of a saga.");
  rejected @5 :Bool $Bv.doc("The call failed and is known to have had no effect.");
  eventsUnavailable @6 :Bool $Bv.doc("The command caused events, but they could not be returned.");
  request @7 :Text $Bv.optional $Bv.internal $Bv.doc("Of the signal that ended a wait.");
}

# An ended step has one outcome for each call, or exactly one if it has no calls. A race has one more at the end: its
# `version` is the position of the winning call from 1, or its `name` the winning signal, or it has a fault if all calls
# have failed. Otherwise the time has run out.
struct StepRecord { plan @0 :Plan; outcomes @1 :List(Outcome); }

# A one-time URL. Only hashes are kept (SHA-256).
struct Callback { secretHash @0 :Data; signal @1 :Text; payloadHash @2 :Data $Bv.doc("Empty until the URL is used."); }

# A signal that arrived before the run started.
struct EarlySignal {
  signal @0 :Signal;
  senders @1 :List(Text) $Bv.doc("The user's principal, then their earlier guest principals. Empty for operators and sagas.");
}

struct State $Bv.doc("The current state of the saga.") $Bv.route(method = "GET", path = "/api/sagas/{id}") $Bv.scope("saga:read")
    $Bv.grants(role = "staff", scopes = ["saga:read"])
    $Bv.grants(role = "customer", scopes = ["saga:signal"])
    $Bv.grants(role = "guest", scopes = ["saga:signal"]) {
  definition @0 :Text;
  version @1 :UInt32 $Bv.doc("The definition version. A run keeps it, except when a workflow continues with a new input.");
  status @2 :Status;
  steps @3 :List(Step);
  current @4 :UInt32 $Bv.doc("Index of the step being executed or compensated.");
  cause @5 :Cause $Bv.doc("Why it is, or was, compensated.");
  fault @6 :Fault $Bv.optional $Bv.doc("What went wrong.");
  pointOfNoReturnPassed @7 :Bool $Bv.doc("The saga can no longer be compensated.");
  startedAt @8 :Int64 $Bv.instant;
  deadlineAt @9 :Int64 $Bv.instant;
  stepTimeoutAt @10 :Int64 $Bv.instant;
  endedAt @11 :Int64 $Bv.instant;
  awaitedSignal @12 :Text $Bv.doc("The signal that the current step is waiting for, if any.");
  signals @13 :List(Signal) $Bv.maxLength(100) $Bv.doc("Signals received but not yet consumed.");
  followers @14 :List(Follower) $Bv.internal;
  members @15 :List(Member) $Bv.internal;
  parkedWhile @16 :Status $Bv.internal;
  input @17 :Data $Bv.internal;
  trace @18 :Text $Bv.internal;
  correlation @19 :Text;
  isWorkflow @20 :Bool $Bv.doc("The saga is written as a function, and `steps` grows as it runs.");
  history @21 :List(StepRecord) $Bv.internal $Bv.doc("Of a workflow: one for each element of `steps`.");
  iteration @22 :UInt64 $Bv.doc("How often the workflow has continued with a new input. Each time, `steps` is emptied.");
  iterationStartedAt @23 :Int64 $Bv.instant $Bv.internal;
  awaitedSignals @24 :List(Text) $Bv.doc("The signals that a workflow is waiting for.");
  waitsUntil @25 :Int64 $Bv.instant $Bv.doc("When a workflow's sleep or wait ends.");
  output @26 :Text $Bv.optional $Bv.doc("What the workflow returned, as JSON.");
  owner @27 :Text $Bv.optional $Bv.doc("The user who may send the signals in `ownerSignals`.");
  ownerSignals @28 :List(Text);
  progress @29 :UInt64 $Bv.internal $Bv.doc("Of a workflow: counts the events that affect its current step.");
  historySizeBytes @30 :UInt64 $Bv.internal;
  firstInputHash @31 :Data $Bv.internal $Bv.doc("Identifies a repeated start after the input has been replaced.");
  callbacks @32 :List(Callback) $Bv.internal;
  awaitedCalls @33 :List(UInt16) $Bv.internal $Bv.doc("The current step only waits for the sagas of these calls.");
  replans @34 :Bool $Bv.internal $Bv.doc("After a redrive, the function is asked for the current step again.");
  earlySignals @35 :List(EarlySignal) $Bv.internal;
  hasOnlyEarlySignals @36 :Bool $Bv.internal $Bv.tombstone;
  parent @37 :Text $Bv.optional $Bv.doc("The run that started this one.");
  published @38 :Text $Bv.optional $Bv.doc("The status that the workflow has last published, as JSON.");
  attributes @39 :List(Attribute) $Bv.doc("Set by the workflow. Runs can be listed by them.");
  participants @40 :List(Participant) $Bv.doc("Users besides the owner who may read the status and send signals.");
  ownerCanRead @41 :Bool $Bv.doc("The owner may read the published status and the outcome.");
  restarts @42 :UInt32 $Bv.doc("How often the run has started again after it had ended.");
  responses @43 :List(Response) $Bv.internal $Bv.doc("The most recent ones.");
  patches @44 :List(Patch) $Bv.internal;
  heartbeats @45 :List(Heartbeat) $Bv.internal $Bv.doc("Of the current step.");
  childrenToCancel @46 :List(Text) $Bv.internal $Bv.doc("Of an iteration that has ended.");
  repeatable @47 :Bool $Bv.internal;
  startInput @48 :Data $Bv.internal $Bv.doc("Of a repeatable run that has continued: the input before that.");
  mayRepeat @49 :Bool $Bv.internal $Bv.doc("False if the run has started again for unread signals, and has read none yet.");
  hasContinued @50 :Bool $Bv.internal $Bv.doc("Of a repeatable run, since it last started.");
}

struct Start {
  definition @0 :Text $Bv.minLength(1) $Bv.maxLength(64);
  version @1 :UInt32 $Bv.doc("0 for the latest version.");
  input @2 :Data $Bv.secret $Bv.maxLength(4194304);
  follower @3 :Follower $Bv.optional;
  trace @4 :Text $Bv.maxLength(568);
  correlation @5 :Text $Bv.maxLength(256);
  owner @6 :Text $Bv.maxLength(1024);
}

# A separate command, so that an earlier release rejects it and does not ignore the additions.
struct StartWith { start @0 :Start; inputIsJson @1 :Bool; signal @2 :Receive $Bv.optional; }

# For a child that its parent restarts or does not wait for.
struct StartChild { start @0 :StartWith; parent @1 :Text; }
# The caller becomes the owner.
struct StartFromUser { start @0 :StartRun; guests @1 :List(Text) $Bv.doc("The sender's earlier guest principals."); }

struct StartRun {
  definition @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.example("\"rental\"")
      $Bv.doc("The saga's name. The run's ID must be this name, a hyphen and a business ID.");
  input @1 :Text $Bv.maxLength(4194304) $Bv.example("\"{}\"")
      $Bv.doc("The input, as JSON text. Empty means {}. At most 256 KiB, unless the node's config raises the limit.");
  owner @2 :Text $Bv.optional $Bv.maxLength(1024) $Bv.example("\"ada\"") $Bv.doc("The run's owner. By default, the caller.");
  signal @3 :Receive $Bv.optional $Bv.doc("A signal that is delivered with the start, also if the run exists.");
}

struct Finished {
  step @0 :UInt16;
  results @1 :List(Data);
  outcomes @2 :List(Outcome) $Bv.doc("Of a workflow, instead of `results`.");
  at @3 :Int64 $Bv.instant $Bv.doc("Of a workflow: the end time that its function has seen.");
  secretHash @4 :Data $Bv.doc("Of the callback URL that the step has created.");
}

struct Broken {
  step @0 :UInt16;
  fault @1 :Fault;
  final @2 :Bool $Bv.doc("The error is not retryable.");
  refused @3 :List(UInt16);
  retryAfterMs @4 :UInt32 $Bv.doc("The retry delay requested by the callee; 0 if none.");
  outcomes @5 :List(Outcome) $Bv.doc("What a step that returns faults ends with, if this was its last attempt.");
  resumed @6 :Bool $Bv.doc("The run was resumed from the journal, so later steps may have run before.");
  failed @7 :List(UInt16) $Bv.doc("The calls that failed, whether or not they were rejected.");
  done @8 :List(UInt16) $Bv.doc("The compensations that succeeded.");
  waiting @9 :List(UInt16) $Bv.doc("The calls that wait for a saga.");
}

struct PlanStep { name @0 :Text; plan @1 :Plan; }
struct ReturnOutput { output @0 :Text; }
struct ContinueRun { input @0 :Data; }
struct RejectRun { fault @0 :Fault; }
struct ReportDelay { fault @0 :Fault; }
struct PlanCompensation { compensations @0 :List(StoredCall); acceptedCodes @1 :List(Text); }
struct AwaitSagas { calls @0 :List(UInt16); outcomes @1 :List(Outcome); }

# What a workflow does next.
struct Proposal {
  union {
    planStep @0 :PlanStep;
    returnOutput @1 :ReturnOutput;
    continueRun @2 :ContinueRun;
    rejectRun @3 :RejectRun;
    reportDelay @4 :ReportDelay;
    awaitSagas @5 :AwaitSagas;
    planCompensation @6 :PlanCompensation;
  }
}

struct Advance {
  basedOn @0 :UInt64 $Bv.doc("The entity version, or a workflow's `progress`, that this report is based on. No effect at any other.");
  finished @1 :List(Finished) $Bv.doc("Steps completed or compensated, in order.");
  broken @2 :Broken $Bv.optional $Bv.doc("The failure of the next step.");
  proposal @3 :Proposal $Bv.optional;
  update @4 :Update $Bv.optional $Bv.doc("Takes effect with the proposal.");
}

struct Receive {
  name @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]+") $Bv.example("\"approved\"");
  payload @1 :Text $Bv.maxLength(4194304) $Bv.example("\"\"")
      $Bv.doc("The data that the step expects. At most 65,536 characters, unless the node's config raises the limit.");
}
struct ReceiveFromUser { signal @0 :Receive; guests @1 :List(Text) $Bv.doc("The sender's earlier guest principals."); }
struct UseCallback { secret @0 :Text $Bv.maxLength(256); payload @1 :Text $Bv.maxLength(4194304); }
# A signal whose sender waits for the response with this ID. A request that is pending or has a response has no effect.
struct Request {
  signal @0 :Receive;
  id @1 :Text $Bv.minLength(1) $Bv.maxLength(128);
  fromUser @2 :Bool $Bv.doc("The sender is not an operator, so the saga checks its permission.");
  guests @3 :List(Text);
}
struct Cancel { reason @0 :Text $Bv.maxLength(200) $Bv.example("\"customer called\""); }
struct Redrive { reason @0 :Text $Bv.optional $Bv.maxLength(200) $Bv.example("\"corrected the path\""); }
struct Discard { reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"settled by hand\""); }
struct Skip {
  reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"refunded by hand\"");
  call @1 :UInt16 $Bv.doc("The position of the call in its step, from 1. By default, the compensations that failed.");
}
struct Supply {
  reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"confirmed by the provider\"");
  result @1 :Text $Bv.maxLength(4194304) $Bv.example("\"{}\"")
      $Bv.doc("JSON: the body of an HTTP response, or the result of a child or of a code step. Empty for a command.");
  call @2 :UInt16 $Bv.doc("The position of the call in its step, from 1. By default, the only call that failed.");
}
struct Compensate { reason @0 :Text $Bv.minLength(1) $Bv.maxLength(200) $Bv.example("\"cannot be delivered\""); }
struct RecordHeartbeat { iteration @0 :UInt64; step @1 :UInt16; compensates @2 :Bool; heartbeat @3 :Heartbeat; }
struct ChildrenCancelled { ids @0 :List(Text); }
struct Wake {}
struct Join { follower @0 :Follower; cancel @1 :Bool; reason @2 :Text $Bv.maxLength(200); }
struct MemberEnds { member @0 :Member; }
struct FollowersTold {}

const sagaDefinitionUnknown :Bv.Rejection = (code = "saga_definition_unknown", why = "The node has no saga definition with this name.");
const sagaExists :Bv.Rejection = (code = "saga_exists", why = "Another saga already has this ID.");
const sagaInputInvalid :Bv.Rejection = (code = "saga_input_invalid", why = "The input is not valid for this saga.");
const sagaTooManyFollowers :Bv.Rejection = (code = "saga_too_many_followers", why = "The maximum number of sagas have joined this saga.");
const sagaAwaitsItself :Bv.Rejection = (code = "saga_awaits_itself", why = "This saga already waits for the saga that would wait for it.");
const sagaUnknown :Bv.Rejection = (code = "saga_unknown", why = "There is no such saga.");
const sagaOver :Bv.Rejection = (code = "saga_over", why = "The saga has ended.");
const sagaTooManySignals :Bv.Rejection = (code = "saga_too_many_signals", why = "The saga has the maximum number of pending signals. While it goes on reading them, this is an overload: retry.");
const sagaParked :Bv.Rejection = (code = "saga_parked", why = "The saga is parked: redrive or discard it.");
const sagaPastPointOfNoReturn :Bv.Rejection = (code = "saga_past_point_of_no_return", why = "The saga is past its point of no return and cannot be compensated.");
const sagaNotParked :Bv.Rejection = (code = "saga_not_parked", why = "The saga is not parked.");
const sagaRepairInvalid :Bv.Rejection = (code = "saga_repair_invalid", why = "This repair does not fit the parked step. The message names one that does.");
const sagaIdInvalid :Bv.Rejection = (code = "saga_id_invalid", why = "The ID does not begin with the saga's name and a hyphen.");
const sagaCallbackUnknown :Bv.Rejection = (code = "saga_callback_unknown", why = "There is no such callback URL.");
const sagaCallbackUsed :Bv.Rejection = (code = "saga_callback_used", why = "The callback URL was already used with another payload.");

struct Command {
  union {
    start @0 :Start $Bv.internal
        $Bv.doc("Starts the saga. Idempotent.")
        $Bv.rejects([.sagaDefinitionUnknown, .sagaExists, .sagaInputInvalid, .sagaTooManyFollowers, .sagaAwaitsItself]);
    advance @1 :Advance $Bv.internal $Bv.doc("Records progress reported by the supervisor.");
    receive @2 :Receive $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Sends the saga a signal, which is kept until a step awaits it. A run's owner can also send its owner signals, with the scope saga:signal.")
        $Bv.rejects([.sagaUnknown, .sagaOver, .sagaTooManySignals])
        $Bv.route(method = "POST", path = "/api/sagas/{id}/signals/{name}");
    cancel @3 :Cancel $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Compensates the completed steps and ends the saga. No effect if it is already compensating.")
        $Bv.rejects([.sagaUnknown, .sagaOver, .sagaParked, .sagaPastPointOfNoReturn])
        $Bv.route(method = "POST", path = "/api/sagas/{id}/cancel", success = 202);
    redrive @4 :Redrive $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Resumes a parked saga where it stopped, with the current code.")
        $Bv.rejects([.sagaUnknown, .sagaNotParked])
        $Bv.route(method = "POST", path = "/api/sagas/{id}/redrive", success = 202);
    discard @5 :Discard $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Discards a parked saga after the problem has been resolved manually. Also discards a workflow whose compensation waits for another saga.")
        $Bv.rejects([.sagaUnknown, .sagaNotParked])
        $Bv.route(method = "POST", path = "/api/sagas/{id}/discard");
    wake @6 :Wake $Bv.internal $Bv.doc("Sent by the saga's timers; no effect before they are due.");
    join @7 :Join $Bv.internal
        $Bv.doc("Subscribes another saga to this saga's outcome, and cancels this saga if that is still possible.")
        $Bv.rejects([.sagaUnknown, .sagaTooManyFollowers, .sagaAwaitsItself]);
    memberEnds @8 :MemberEnds $Bv.internal $Bv.doc("A saga that a step waits for has ended.");
    followersTold @9 :FollowersTold $Bv.internal;
    startRun @10 :StartRun $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Starts a run. No effect if it exists with the same input.")
        $Bv.rejects([.sagaDefinitionUnknown, .sagaIdInvalid, .sagaExists, .sagaInputInvalid, .sagaOver, .sagaTooManySignals])
        $Bv.route(method = "POST", path = "/api/bv/sagas/{id}/start", success = 202, location = "/api/sagas/{id}", saga = "{id}");
    startWith @11 :StartWith $Bv.internal $Bv.doc("Starts the saga with a JSON input or a signal.");
    receiveFromUser @12 :ReceiveFromUser $Bv.internal
        $Bv.doc("The API gateway sends this in place of `receive` if the caller is not an operator.");
    useCallback @13 :UseCallback $Bv.internal $Bv.doc("Sends the signal of a callback URL, once.")
        $Bv.rejects([.sagaCallbackUnknown, .sagaCallbackUsed, .sagaOver, .sagaTooManySignals]);
    skip @14 :Skip $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Skips the compensation at which a saga is parked, and resumes with the remaining ones.")
        $Bv.rejects([.sagaUnknown, .sagaNotParked, .sagaRepairInvalid])
        $Bv.route(method = "POST", path = "/api/bv/sagas/{id}/skip", success = 202);
    supply @15 :Supply $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Resumes a parked saga as if its failed call had succeeded with this result.")
        $Bv.rejects([.sagaUnknown, .sagaNotParked, .sagaRepairInvalid])
        $Bv.route(method = "POST", path = "/api/bv/sagas/{id}/supply", success = 202);
    compensate @16 :Compensate $Bv.scope("saga:manage") $Bv.sender(operator)
        $Bv.doc("Compensates a saga that was parked before its point of no return.")
        $Bv.rejects([.sagaUnknown, .sagaNotParked, .sagaRepairInvalid, .sagaPastPointOfNoReturn])
        $Bv.route(method = "POST", path = "/api/bv/sagas/{id}/compensate", success = 202);
    startChild @17 :StartChild $Bv.internal;
    startFromUser @18 :StartFromUser $Bv.internal $Bv.doc("Starts a run of a saga that lets users start it.");
    request @19 :Request $Bv.internal $Bv.doc("Sends a signal to which the workflow can respond.");
    recordHeartbeat @20 :RecordHeartbeat $Bv.internal;
    childrenCancelled @21 :ChildrenCancelled $Bv.internal;
  }
}

struct Started {
  definition @0 :Text;
  version @1 :UInt32;
  input @2 :Data $Bv.secret;
  steps @3 :List(Text) $Bv.doc("Empty for a workflow.");
  deadlineAt @4 :Int64 $Bv.instant;
  next @5 :Next;
  follower @6 :Follower $Bv.optional;
  trace @7 :Text;
  correlation @8 :Text;
  at @9 :Int64 $Bv.instant;
  owner @10 :Text $Bv.optional;
  ownerSignals @11 :List(Text) $Bv.optional;
  parent @12 :Text $Bv.optional $Bv.doc("Version 0.3.0 and earlier name it only in `follower`.");
  ownerCanRead @13 :Bool;
  repeatable @14 :Bool;
}

# What the definition says of the step that begins.
struct Next { timeoutAt @0 :Int64 $Bv.instant; pointOfNoReturn @1 :Bool; awaitedSignal @2 :Text; }

struct StepDone { step @0 :UInt16; results @1 :List(Data) $Bv.secret; next @2 :Next; at @3 :Int64 $Bv.instant; }
struct AttemptFailed { step @0 :UInt16; failedAttempts @1 :UInt32; fault @2 :Fault; retryAt @3 :Int64 $Bv.instant; at @4 :Int64 $Bv.instant; }
struct CompensationBegan {
  cause @0 :Cause;
  fault @1 :Fault;
  from @2 :UInt16 $Bv.doc("The last step that may have had an effect.");
  refused @3 :List(UInt16) $Bv.doc("Calls of that step that are known to have had no effect.");
  at @4 :Int64 $Bv.instant;
}
struct StepUndone { step @0 :UInt16; at @1 :Int64 $Bv.instant; }
struct Completed { definition @0 :Text; at @1 :Int64 $Bv.instant; }
struct Compensated { cause @0 :Cause; at @1 :Int64 $Bv.instant; }
struct Parked {
  fault @0 :Fault;
  refused @1 :List(UInt16);
  at @2 :Int64 $Bv.instant;
  failed @3 :List(UInt16) $Bv.doc("The calls or compensations that failed.");
  done @4 :List(UInt16) $Bv.doc("The compensations of the step that succeeded.");
}
struct Redriven {
  at @0 :Int64 $Bv.instant;
  into @1 :Status $Bv.doc("The phase in which the saga was parked, and in which it resumes.");
  replansCompensation @2 :Bool $Bv.doc("The function is asked for the compensations of the current step again.");
  reason @3 :Text $Bv.optional $Bv.doc("The operator's.");
}
struct Discarded { reason @0 :Text; at @1 :Int64 $Bv.instant; }
struct Signalled { signal @0 :Signal; }
struct Joined { follower @0 :Follower; }
struct MemberEnded { member @0 :Member; at @1 :Int64 $Bv.instant; }
struct FollowersInformed {}
# After a redrive, it replaces the plan of the current step.
struct StepPlanned { step @0 :UInt16; name @1 :Text; plan @2 :Plan; at @3 :Int64 $Bv.instant; }
struct StepEnded { step @0 :UInt16; outcomes @1 :List(Outcome); at @2 :Int64 $Bv.instant; }
struct Continued {
  input @0 :Data $Bv.secret;
  at @1 :Int64 $Bv.instant;
  version @2 :UInt32 $Bv.doc("The definition version of the new iteration.");
  ownerSignals @3 :List(Text);
}
struct Returned { output @0 :Text; }
# The step's other calls have these outcomes, so they are not repeated however long the sagas take.
struct SagasAwaited { calls @0 :List(UInt16); outcomes @1 :List(Outcome); }
# The workflow's function cannot be run at present. It is retried without limit.
struct Delayed { fault @0 :Fault; at @1 :Int64 $Bv.instant; }
struct CallbackCreated { secretHash @0 :Data $Bv.internal; signal @1 :Text; }
struct CallbackUsed { secretHash @0 :Data $Bv.internal; payloadHash @1 :Data $Bv.internal; }
struct SignalledEarly { early @0 :EarlySignal; }
# The run had ended, and begins a new iteration as if it had just been started.
struct Restarted { start @0 :Started; }
# A child of the current step has failed, and is started again at `retryAt`.
struct ChildRestarted { step @0 :UInt16; call @1 :UInt16; fault @2 :Fault; retryAt @3 :Int64 $Bv.instant; at @4 :Int64 $Bv.instant; }
struct ChildrenInformed { ids @0 :List(Text); }
struct CompensationPlanned { step @0 :UInt16; compensations @1 :List(StoredCall); acceptedCodes @2 :List(Text); at @3 :Int64 $Bv.instant; }

enum RepairKind { skip @0; supply @1; compensate @2; }

# An operator's repair of a parked run. `redriven` follows.
struct Repaired {
  kind @0 :RepairKind;
  step @1 :UInt16;
  calls @2 :List(UInt16) $Bv.doc("From 0. Empty for the whole step.");
  outcome @3 :Outcome $Bv.optional $Bv.doc("The supplied result.");
  reason @4 :Text;
  by @5 :Text $Bv.doc("The operator.");
  at @6 :Int64 $Bv.instant;
}
struct Published { status @0 :Text; at @1 :Int64 $Bv.instant; }
struct AttributesChanged { attributes @0 :List(Attribute) $Bv.doc("All of them, sorted by name."); }
struct ParticipantAdded { participant @0 :Participant $Bv.doc("Replaces an earlier entry of the same user."); }
struct Responded { response @0 :Response; }
struct Patched { patch @0 :Patch; }
struct HeartbeatRecorded { heartbeat @0 :Heartbeat; }

struct Event {
  union {
    started @0 :Started;
    stepDone @1 :StepDone;
    attemptFailed @2 :AttemptFailed;
    compensationBegan @3 :CompensationBegan;
    stepUndone @4 :StepUndone;
    completed @5 :Completed;
    compensated @6 :Compensated;
    parked @7 :Parked;
    redriven @8 :Redriven;
    discarded @9 :Discarded;
    signalled @10 :Signalled;
    joined @11 :Joined;
    memberEnded @12 :MemberEnded;
    followersInformed @13 :FollowersInformed;
    stepPlanned @14 :StepPlanned;
    stepEnded @15 :StepEnded;
    continued @16 :Continued;
    returned @17 :Returned;
    sagasAwaited @18 :SagasAwaited;
    delayed @19 :Delayed;
    callbackCreated @20 :CallbackCreated;
    callbackUsed @21 :CallbackUsed;
    signalledEarly @22 :SignalledEarly;
    restarted @23 :Restarted;
    childRestarted @24 :ChildRestarted;
    childrenInformed @25 :ChildrenInformed;
    compensationPlanned @26 :CompensationPlanned;
    repaired @27 :Repaired;
    published @28 :Published;
    attributesChanged @29 :AttributesChanged;
    participantAdded @30 :ParticipantAdded;
    responded @31 :Responded;
    patched @32 :Patched;
    heartbeatRecorded @33 :HeartbeatRecorded;
  }
}
