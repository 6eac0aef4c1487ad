// Sagas
//
// The function runs from its start in every request. A step returns a promise, which is resolved with the stored
// outcome if there is one. The first step without an outcome is the response, and its promise stays pending forever,
// so no `catch` or `finally` can observe the suspension.

export interface StepOptions {
  /** Shown to operators. */
  name?: string;
  attempts?: number;
  /** For all attempts, in milliseconds. */
  timeout?: number;
  attemptTimeout?: number;
}

export interface CallOptions extends StepOptions {
  /** Made if a later step fails. It must succeed even if the call never arrived. */
  compensate?: Call;
}

export interface AllOptions extends StepOptions {
  /** One element for each call; null for a call that needs no compensation. */
  compensate?: readonly (Call | null)[];
  maxConcurrency?: number;
}

export interface Fault {
  kind: string;
  code: string;
  message: string;
  /** Of a rejected HTTP call. */
  status?: number;
  body?: string;
  /** Only if the body is not UTF-8. `body` then has U+FFFD for each byte that is not ASCII. */
  bodyBase64?: base64;
}

export class Continuation {
  readonly continued: unknown;
  constructor(input: unknown) {
    this.continued = input;
  }
}

type ResultsOf<Calls extends readonly Call[]> = { -readonly [Index in keyof Calls]: Calls[Index] extends Call<infer Result> ? Result : never };

interface Outcome {
  value: never;
  fault?: Fault;
}

interface ResumeCall {
  op: "resume";
  tenant: string;
  saga: string;
  version: number;
  run: string;
  iteration: number;
  owner?: string;
  startedAt: instant;
  input: unknown;
  history: { at: instant; outcomes: Outcome[] }[];
}

interface PendingStep {
  source: string;
  calls: readonly Call[];
  /** What a replay must repeat besides the calls. */
  identity: Json;
  options: Json;
  resolve: (outcomes: Outcome[]) => void;
}

interface Replay {
  now: instant;
  pending: PendingStep[];
}

function fullCall(call: Call): Json {
  if (!(call instanceof Call)) throw new Error("expected a call, such as the result of to(), http() or query()");
  return { ...call.target, ...call.data };
}

function deadlineOf(time: number | Date | instant | NextTime): Json {
  if (typeof time === "number" && Number.isFinite(time)) return { afterMs: Math.ceil(time) };
  if (typeof time === "string" || time instanceof Date) return { at: time };
  if (typeof time === "object" && time?.rule) return { ...time };
  throw new Error(`expected a finite number of milliseconds, a time or nextTime(), not ${inspect(time)}`);
}

/** Undefined for no limit. */
const limitOf = (milliseconds: number | null | undefined): number | undefined =>
  milliseconds === undefined || milliseconds === null || milliseconds === Infinity ? undefined : Math.ceil(milliseconds);

/** One run of a saga. Await each step before you request the next. */
export class Run<Input> {
  readonly id: string;
  readonly tenant: string;
  /** How often the run has continued with a new input. */
  readonly iteration: number;
  readonly owner: string | undefined;
  readonly #replay: Replay;

  constructor(call: ResumeCall, replay: Replay) {
    this.id = call.run;
    this.tenant = call.tenant;
    this.iteration = call.iteration;
    this.owner = call.owner;
    this.#replay = replay;
  }

  /** When the previous step ended. Use it instead of Date.now(). */
  now(): Date {
    return new Date(this.#replay.now);
  }

  /** Makes a call. If it fails, the function does not continue and the earlier steps are compensated. */
  call<Result>(call: Call<Result>, { compensate, ...options }: CallOptions = {}): Promise<Result> {
    const outcomes = this.#calls(callerOf(this.call), [call], { ...options, compensate: compensate && [compensate] });
    return outcomes.then(([outcome]) => call.resultOf(outcome!.value));
  }

  /** Makes a call, and returns its result or its fault. */
  try<Result>(call: Call<Result>, { compensate, ...options }: CallOptions = {}): Promise<[Result, null] | [null, Fault]> {
    const outcomes = this.#calls(callerOf(this.try), [call], { ...options, compensate: compensate && [compensate] }, true);
    return outcomes.then(([outcome]) => (outcome!.fault ? [null, outcome!.fault] : [call.resultOf(outcome!.value), null]));
  }

  /** Makes calls concurrently, as one step. */
  async all<const Calls extends readonly Call[]>(calls: Calls, options: AllOptions = {}): Promise<ResultsOf<Calls>> {
    const outcomes = calls.length === 0 ? [] : await this.#calls(callerOf(this.all), [...calls], options);
    return outcomes.map((outcome, index) => calls[index]!.resultOf(outcome.value)) as ResultsOf<Calls>;
  }

  /** Creates a URL. A POST to it sends the signal, once. */
  callback(signal: string): Promise<string> {
    return this.#value(callerOf(this.callback), { callback: signal });
  }

  /** Waits for the first of the signals. Returns null after the timeout, which is a duration or a time. Null or Infinity is none. */
  wait<const Name extends string>(signals: Name | readonly Name[]): Promise<Signal<Name>>;
  wait<const Name extends string>(signals: Name | readonly Name[], timeout: number | Date | NextTime | null | undefined): Promise<Signal<Name> | null>;
  wait(signals: string | readonly string[], timeout?: number | Date | NextTime | null): Promise<Signal | null> {
    const until = timeout === undefined || timeout === null || timeout === Infinity ? undefined : deadlineOf(timeout);
    const received = this.#value<Omit<Signal, "json"> | null>(callerOf(this.wait), { signals: [signals].flat(), until });
    return received.then((signal) => signal && { ...signal, json: jsonIn(signal.payload) });
  }

  sleep(milliseconds: number): Promise<void> {
    return this.#value(callerOf(this.sleep), { until: deadlineOf(milliseconds) });
  }

  sleepUntil(time: Date | instant | NextTime): Promise<void> {
    return this.#value(callerOf(this.sleepUntil), { until: deadlineOf(time) });
  }

  /** After this step, the run is not compensated: a failure parks it. */
  pointOfNoReturn(): Promise<void> {
    return this.#value(callerOf(this.pointOfNoReturn), { pointOfNoReturn: true });
  }

  /** Return the result to drop the history, including the compensations, and run the function again. */
  continueWith(input: Input): Continuation {
    expectEnding("continued", this.continueWith);
    return new Continuation(input);
  }

  #calls(source: string, calls: readonly Call[], options: { [Key in keyof AllOptions]?: AllOptions[Key] | undefined }, returnsFaults?: true): Promise<Outcome[]> {
    const { compensate, timeout, attemptTimeout, ...rest } = options;
    const details = {
      ...rest,
      calls: calls.map(fullCall),
      compensations: compensate?.map((call) => (call ? fullCall(call) : null)),
      timeoutMs: limitOf(timeout),
      attemptTimeoutMs: limitOf(attemptTimeout),
    };
    return this.#step(source, calls, { returnsFaults }, details);
  }

  #value<Result>(source: string, identity: Json): Promise<Result> {
    return this.#step(source, [], copyOf(identity), {}).then(([outcome]) => outcome!.value);
  }

  #step(source: string, calls: readonly Call[], identity: Json, options: Json): Promise<Outcome[]> {
    return new Promise((resolve) => this.#replay.pending.push({ source, calls, identity, options, resolve }));
  }
}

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
    return `${second.source}: a step was requested before the step at ${step.source} had ended; await each step, and use run.all() instead of Promise.all()`;
  if (step && ended) return `${step.source}: the function ended without awaiting this step`;
  if (!step && !ended)
    return `after ${lastSource}: the function awaits something that is not a step; use run.sleep() for timers and http() for requests`;
  return undefined;
}

async function runSaga(definition: SagaDefinition, call: ResumeCall): Promise<Json> {
  const replay: Replay = { now: call.startedAt, pending: [] };
  const replayed: Json[] = [];
  let end: Json | undefined;
  let lastSource = definition.source;
  void (async () => {
    try {
      end = endOfRun(await definition.run(new Run(call, replay), call.input as never));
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
    if (!record) return { replayed, step: { source: step.source, ...step.identity, ...step.options } };
    // The node compares these with the stored steps.
    replayed.push({ source: step.source, ...step.identity, calls: step.calls.map(({ target }) => target) });
    // Only `run.try` stores a fault, so the function has been edited since.
    const fault = step.identity["returnsFaults"] ? undefined : record.outcomes.find((outcome) => outcome.fault)?.fault;
    if (fault) return { replayed, source: step.source, rejected: { code: fault.code, message: fault.message } };
    lastSource = step.source;
    replay.now = record.at;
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
