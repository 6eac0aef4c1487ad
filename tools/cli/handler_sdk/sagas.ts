// Sagas

type PathsTo<Wanted, Value, Path extends string> =
  | (NonNullable<Value> extends Wanted ? Path : never)
  | (Value extends readonly unknown[] | string | number | bigint | boolean | null | undefined
      ? never
      : string extends keyof Value
        ? never
        : { [Key in keyof Value & string]: PathsTo<Wanted, Value[Key], `${Path}.${Key}`> }[keyof Value & string]);

type Path<Event, Wanted> = PathsTo<Wanted, Event, "event"> | PathsTo<Wanted, Meta, "meta">;
type Scalar = string | int64 | boolean;

/** A field of the event or of its metadata, as in "event.bike" or "meta.id", or a constant. */
export type Source<Event, Wanted> = Path<Event, Wanted> | { value: Wanted };

/** How an event starts a run. The node evaluates it, so runs start while the handler is down. */
export interface Start<Event, Input> {
  /** The business ID. Several parts are joined with dots. */
  id: Source<Event, string | int64> | readonly Source<Event, string | int64>[];
  input: { [Field in keyof Input]: Source<Event, Input[Field]> };
  /** Only events whose fields have these values start a run. A list allows any of its elements. */
  when?: { [Field in Path<Event, Scalar>]?: Scalar | readonly Scalar[] };
  /** Default: the user who caused the event. */
  owner?: Source<Event, string>;
  /** Delivered with the start, also if the run exists. A payload that is not a string is sent as JSON. */
  signal?: { name: string; payload?: Source<Event, unknown> };
}

type InputOf<Name, Form extends "read" | "write"> = Name extends keyof Structs ? Structs[Name][Form] : Record<string, never>;

export interface SagaRules<InputName, Result> {
  /** A struct in one of the config's `[remote] contracts`. Default: no input. */
  input?: InputName;
  /** Default: 1. A run finishes on the version that it started with. */
  version?: number;
  /** This version continues its runs but starts none. */
  dormant?: boolean;
  /** For the run up to its point of no return, in milliseconds. Default: none. */
  deadline?: number;
  /** The signals that a run's owner may send. */
  ownerSignals?: readonly string[];
  /** A run's owner may read and follow its published status and its outcome. */
  ownerCanRead?: boolean;
  /** Any user with the scope saga:signal may start a run, and becomes its owner. */
  usersCanStart?: boolean;
  /** A run that has ended starts again for a start with a signal, and for the signals that it has not read. */
  repeatable?: boolean;
  starts?: { [Name in keyof Events]?: Start<Events[Name], NoInfer<InputOf<InputName, "write">>> };
  /** On the first deployment, also start runs for earlier events. */
  replayHistory?: boolean;
  /** Must be deterministic: it may await only the steps of `run`. */
  run: (run: Run<NoInfer<InputOf<InputName, "write">>>, input: NoInfer<InputOf<InputName, "read">>) => Promise<Result>;
}

export interface SagaDefinition<Input = never, Output = unknown> {
  readonly kind: "saga";
  readonly name: string;
  readonly version: number;
  readonly source: string;
  readonly declaration: Json;
  readonly run: (run: Run<never>, input: never) => Promise<unknown>;
  /** Only for the type checker. */
  readonly types?: (input: Input) => Output;
}

/** Defines a saga as a function. What the function returns is the run's output. */
export function saga<const InputName extends keyof Structs | undefined = undefined, Result = void>(
  name: string,
  { run, deadline, version = 1, ...declared }: SagaRules<InputName, Result>,
): SagaDefinition<InputOf<InputName, "write">, Exclude<Result, Rejection | Continuation>> {
  const declaration = { name, version, deadlineMs: limitOf(deadline), ...declared };
  return { kind: "saga", name, version, source: callerOf(saga), declaration, run };
}

/** Resolves once all promise reactions have run, and before any timer or I/O callback. */
const microtasksDone = (): Promise<void> => new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)));

function endOfRun(value: unknown): Json {
  if (value instanceof Rejection) return { rejected: { code: value.rejected.code, message: value.rejected.message } };
  if (value instanceof Continuation) return { continued: value.continued ?? {} };
  checkIntegers("the output", value);
  return { returned: { output: value } };
}

function misuseOf([step, second]: PendingStep[], ended: boolean, lastSource: string): string | undefined {
  const awaitedCall = scopes.getStore()?.awaitedCall;
  if (awaitedCall) return `after ${lastSource}: the call ${awaitedCall} was awaited or returned, but not made; pass it to run.call()`;
  if (step && second)
    return `${second.source}: a step was requested before the step at ${step.source} had ended; await each step, and use run.all() instead of Promise.all(), and run.race() instead of Promise.race()`;
  if (step && ended) return `${step.source}: the function ended without awaiting this step`;
  if (!step && !ended)
    return `after ${lastSource}: the function awaits something that is not a step; use run.sleep() for timers, http() for requests, and run.step() for other code`;
  return undefined;
}

/** The compensations of the step after the history. A function stays one until the node sends the step's outcomes. */
function compensationsOf({ calls, options }: PendingStep, { outcomes }: ReplayCall): AnyCompensation[] | undefined {
  return options.compensate?.map((compensation, index) => {
    if (typeof compensation !== "function" || !outcomes) return compensation;
    const outcome = outcomes[index];
    const built: unknown = outcome && synchronous("a compensation's function", compensation(calls[index]!.resultOf(outcome.value) as never));
    if (built === null || built === undefined || built instanceof Call) return built;
    throw new Error(`a compensation's function must return a call or null, not ${inspect(built)}`);
  });
}

function describeOptions({ compensate: _, timeout, attemptTimeout, heartbeatTimeout, retryDelay, retryDelayMax, ...rest }: PendingStep["options"]): Json {
  return {
    ...rest,
    timeoutMs: limitOf(timeout),
    attemptTimeoutMs: limitOf(attemptTimeout),
    heartbeatTimeoutMs: limitOf(heartbeatTimeout),
    retryDelayMs: limitOf(retryDelay),
    retryDelayMaxMs: limitOf(retryDelayMax),
  };
}

function describeStep(step: PendingStep, call: ReplayCall): Json {
  const calls = step.calls.length > 0 ? step.calls.map(fullCall) : undefined;
  const compensations = compensationsOf(step, call)?.map((compensation) =>
    typeof compensation === "function" ? { kind: "fromResult" } : compensation && fullCall(compensation),
  );
  return { step: { source: step.source, ...step.identity, ...describeOptions(step.options), calls, compensations } };
}

const describeUpdate = (update: RunUpdate): Json => ({
  ...update,
  attributes: Object.fromEntries(update.attributes),
  participants: Object.fromEntries(update.participants),
});

/** Runs the function to its end, or to the step after the history, for which `atNextStep` gives the result. */
async function runSaga(definition: SagaDefinition, call: ReplayCall, atNextStep = describeStep): Promise<Json> {
  const scope = scopes.getStore()!;
  const replay: Replay = { call, pending: [], position: 0, now: call.startedAt, lastRequest: "", hasEnded: false };
  scope.replay = replay;
  try {
    const result = await replayHistory(definition, replay, atNextStep);
    if (replay.update) result["update"] = describeUpdate(replay.update);
    return result;
  } finally {
    // A timer that the function has started, such as a logger's, gets the real time.
    scope.replay = undefined;
    replay.hasEnded = true;
  }
}

async function replayHistory(definition: SagaDefinition, replay: Replay, atNextStep: typeof describeStep): Promise<Json> {
  const { call } = replay;
  const replayed: Json[] = [];
  let end: Json | undefined;
  let lastSource = definition.source;
  void (async () => {
    try {
      end = endOfRun(await definition.run(new Run(replay), call.input as never));
    } catch (error) {
      end = error instanceof Rejection ? endOfRun(error) : { failed: describeError(error) };
    }
  })();
  for (;;) {
    await microtasksDone();
    const failed = end?.["failed"] ?? forgottenEnding(end) ?? misuseOf(replay.pending, end !== undefined, lastSource);
    if (failed) return { replayed, failed };
    const step = replay.pending.pop();
    if (!step) return { replayed, source: lastSource.replace(":", " after line "), ...end };
    const record = call.history[replayed.length];
    if (!record) return { replayed, ...atNextStep(step, call) };
    // The node compares these with the stored steps.
    replayed.push({ source: step.source, ...step.identity, calls: step.calls.map(({ target }) => target) });
    // Only a step that returns faults stores one, so the function has been edited since.
    const fault = step.identity["returnsFaults"] ? undefined : record.outcomes.find((outcome) => outcome.fault)?.fault;
    if (fault) return { replayed, source: step.source, rejected: { code: fault.code, message: fault.message } };
    lastSource = step.source;
    replay.now = record.at;
    replay.position += 1;
    replay.draws = undefined;
    step.resolve(record.outcomes);
  }
}

// Schedules

export interface ScheduleRules<Input> {
  /** "0 9 1 * *", "every 5 minutes" or "every month on day 1 at 09:00". */
  rule: string;
  /** An IANA time zone. Default: UTC. */
  zone?: string;
  saga: SagaReference<Input>;
  input?: NoInfer<Partial<Input>>;
  /** The field of the input that receives the scheduled time. */
  timeField?: object extends Required<Input> ? string : NoInfer<keyof Input>;
  /** If the previous run has not ended. Default: skip. */
  overlap?: "skip" | "queue" | "allow" | "replace";
  /** For the times that passed during an outage. Default: latest. */
  missed?: "latest" | "skip" | "all";
  catchUpMax?: number;
}

export interface ScheduleDefinition {
  readonly kind: "schedule";
  readonly name: string;
  readonly declaration: Json;
}

/** Starts a saga at the times of a rule. */
export function schedule<Input = object>(name: string, rules: ScheduleRules<Input>): ScheduleDefinition {
  return { kind: "schedule", name, declaration: { name, ...rules, saga: nameOfSaga(rules.saga) } };
}
