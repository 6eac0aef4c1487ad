// The steps of a saga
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
  /** An attempt of a code step fails if it does not call `heartbeat` for this long. */
  heartbeatTimeout?: number;
  /** The pause after the first failed attempt. It doubles up to `retryDelayMax`. */
  retryDelay?: number;
  retryDelayMax?: number;
  /** A compensation that fails with one of these codes counts as done. */
  compensationAccepts?: readonly string[];
}

/**
 * A call, which must succeed even if the step's own call never arrived. Or a function that builds one from the step's
 * result, or returns null if there is nothing to undo. It must be deterministic, and is not called if the step failed.
 */
export type Compensation<Result> = Call | ((result: Result) => Call | null | undefined);

export interface CallOptions<Result = unknown> extends StepOptions {
  /** Made if the run is compensated. */
  compensate?: Compensation<Result>;
}

export interface AllOptions<Calls extends readonly Call[] = readonly Call[]> extends StepOptions {
  /** One element for each call; null for a call that needs no compensation. */
  compensate?: { readonly [Index in keyof Calls]: Compensation<ResultOf<Calls[Index]>> | null } | readonly (Call | null)[];
  maxConcurrency?: number;
}

export interface RaceOptions<Calls extends readonly Call[], Name extends string> extends Omit<AllOptions<Calls>, "timeout"> {
  signals?: readonly Name[];
  /** A duration or a time. Null or Infinity is none. */
  timeout?: number | Date | NextTime | null | undefined;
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

type ResultOf<Made> = Made extends Call<infer Result> ? Result : never;
type ResultsOf<Calls extends readonly Call[]> = { -readonly [Index in keyof Calls]: ResultOf<Calls[Index]> };

export type ResultOrFault<Result> = [Result, null] | [null, Fault];
type ResultsOrFaultsOf<Calls extends readonly Call[]> = { -readonly [Index in keyof Calls]: ResultOrFault<ResultOf<Calls[Index]>> };

type RaceKey = "call" | "result" | "signal" | "payload" | "json" | "request" | "fault" | "timedOut";
/** Every key can be read from every case, so that a test of one narrows the type. */
type RaceCase<Members> = Members & { [Key in Exclude<RaceKey, keyof Members>]?: undefined };

/** What has ended a race. `call` is an index, from 0. `fault` means that all calls have failed. */
export type RaceResult<Calls extends readonly Call[], Name extends string> =
  | { [Index in keyof Calls]: RaceCase<{ call: Index extends `${infer At extends number}` ? At : number; result: ResultOf<Calls[Index]> }> }[number]
  | ([Name] extends [never] ? never : RaceCase<{ signal: Name } & Omit<Signal, "name">>)
  | RaceCase<{ fault: Fault }>
  | RaceCase<{ timedOut: true }>;

interface Outcome {
  value: never;
  fault?: Fault;
  /** Of a signal whose sender waits. */
  request?: string;
  /** In the last outcome of a race, which follows those of its calls. */
  winner?: number;
}

/** All that the function needs to reach its next step. */
interface ReplayCall {
  tenant: string;
  saga: string;
  version: number;
  run: string;
  iteration: number;
  owner?: string;
  startedAt: instant;
  input: unknown;
  history: { at: instant; outcomes: Outcome[] }[];
  patches?: { name: string; step: number }[];
  /** The run has requested the step after the history before. */
  replans?: boolean;
  /** Of that step, if it is being compensated; null for a call that needs no result or has none. */
  outcomes?: (Outcome | null)[];
}

type AnyCompensation = Compensation<never> | null | undefined;

interface PendingStep {
  source: string;
  calls: readonly Call[];
  /** What a replay must repeat besides the calls. */
  identity: Json;
  options: StepOptions & { compensate?: readonly AnyCompensation[] | undefined };
  resolve: (outcomes: Outcome[]) => void;
}

/** What the function has set besides its steps. */
interface RunUpdate {
  status?: string;
  attributes: Map<string, string>;
  participants: Map<string, string[]>;
  /** Only those after the last stored step: the earlier ones have been sent. */
  responses: Json[];
  patches: string[];
}

interface Replay {
  readonly call: ReplayCall;
  readonly pending: PendingStep[];
  /** The number of steps that have been replayed. */
  position: number;
  now: instant;
  lastRequest: string;
  hasEnded: boolean;
  /** Of each source of random values, since the previous step. */
  draws?: Map<string, number> | undefined;
  patches?: Map<string, boolean>;
  update?: RunUpdate;
}

function checkCall(call: Call): void {
  if (!(call instanceof Call)) throw new Error("expected a call, such as the result of to(), http(), query() or code()");
}

const fullCall = (call: Call): Json => ({ ...call.target, ...call.data });

const resultOrFault = <Result>(call: Call<Result>, { value, fault }: Outcome): ResultOrFault<Result> =>
  fault ? [null, fault] : [call.resultOf(value), null];

function deadlineOf(time: number | Date | instant | NextTime): Json {
  if (typeof time === "number" && Number.isFinite(time)) return { afterMs: Math.ceil(time) };
  if (typeof time === "string" || time instanceof Date) return { at: time };
  if (typeof time === "object" && time?.rule) return { ...time };
  throw new Error(`expected a finite number of milliseconds, a time or nextTime(), not ${inspect(time)}`);
}

const optionalDeadlineOf = (timeout: number | Date | NextTime | null | undefined): Json | undefined =>
  timeout === undefined || timeout === null || timeout === Infinity ? undefined : deadlineOf(timeout);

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

  constructor(replay: Replay) {
    const { call } = replay;
    this.id = call.run;
    this.tenant = call.tenant;
    this.iteration = call.iteration;
    this.owner = call.owner;
    this.#replay = replay;
  }

  /** When the previous step ended. */
  now(): Date {
    return new Date(this.#replay.now);
  }

  /** A version 4 UUID that is the same in every replay. It is not secret. */
  uuid(): string {
    return stableUuid(this.#replay, "run.uuid");
  }

  /** A number from 0 up to 1 that is the same in every replay. */
  random(): number {
    return stableRandom(this.#replay, "run.random");
  }

  /** Makes a call. If it fails, the function does not continue and the earlier steps are compensated. */
  call<Result>(call: Call<Result>, options: CallOptions<NoInfer<Result>> = {}): Promise<Result> {
    return this.#call(callerOf(this.call), call, options);
  }

  /** Runs ordinary code as a step. Short for `run.call(code(name, work), options)`. */
  step<Value, Details = unknown>(name: string, work: StepCode<Value, Details>, options: CallOptions<NoInfer<Recorded<Value>>> = {}): Promise<Recorded<Value>> {
    return this.#call(callerOf(this.step), code(name, work), options);
  }

  /** Makes a call, and returns its result or its fault. */
  try<Result>(call: Call<Result>, { compensate, ...options }: CallOptions<NoInfer<Result>> = {}): Promise<ResultOrFault<Result>> {
    const outcomes = this.#calls(callerOf(this.try), [call], { ...options, compensate: compensate && [compensate] }, { returnsFaults: true });
    return outcomes.then(([outcome]) => resultOrFault(call, outcome!));
  }

  /** Makes calls concurrently, as one step. */
  async all<const Calls extends readonly Call[]>(calls: Calls, options: AllOptions<NoInfer<Calls>> = {}): Promise<ResultsOf<Calls>> {
    const outcomes = calls.length === 0 ? [] : await this.#calls(callerOf(this.all), [...calls], options, {});
    return outcomes.map((outcome, index) => calls[index]!.resultOf(outcome.value)) as ResultsOf<Calls>;
  }

  /** Makes calls concurrently, and returns for each what `run.try` would. */
  async tryAll<const Calls extends readonly Call[]>(calls: Calls, options: AllOptions<NoInfer<Calls>> = {}): Promise<ResultsOrFaultsOf<Calls>> {
    const outcomes = calls.length === 0 ? [] : await this.#calls(callerOf(this.tryAll), [...calls], options, { returnsFaults: true });
    return outcomes.map((outcome, index) => resultOrFault(calls[index]!, outcome)) as ResultsOrFaultsOf<Calls>;
  }

  /** Waits for the first successful call, one of the signals, or the timeout. The other calls may have taken effect. */
  async race<const Calls extends readonly Call[], const Name extends string = never>(
    calls: Calls,
    { signals, timeout, ...options }: RaceOptions<NoInfer<Calls>, Name> = {},
  ): Promise<RaceResult<Calls, Name>> {
    const identity = { race: true, returnsFaults: true, signals: signals?.length ? signals : undefined, until: optionalDeadlineOf(timeout) };
    const outcomes = await this.#calls(callerOf(this.race), [...calls], options, copyOf(identity));
    const end = outcomes.at(-1)!;
    const won =
      end.winner !== undefined ? { call: end.winner, result: calls[end.winner]!.resultOf(outcomes[end.winner]!.value) }
      : end.fault ? { fault: end.fault }
      : end.value ? this.#received("signal", end)
      : { timedOut: true };
    return won as RaceResult<Calls, Name>;
  }

  /** Creates a URL. A POST to it sends the signal, once. */
  callback(signal: string): Promise<string> {
    return this.#value(callerOf(this.callback), { callback: signal });
  }

  /** Waits for the first of the signals. Returns null after the timeout, which is a duration or a time. Null or Infinity is none. */
  wait<const Name extends string>(signals: Name | readonly Name[]): Promise<Signal<Name>>;
  wait<const Name extends string>(signals: Name | readonly Name[], timeout: number | Date | NextTime | null | undefined): Promise<Signal<Name> | null>;
  wait(signals: string | readonly string[], timeout?: number | Date | NextTime | null): Promise<Signal | null> {
    const identity = { signals: [signals].flat(), until: optionalDeadlineOf(timeout) };
    const outcomes = this.#step(callerOf(this.wait), [], copyOf(identity), {});
    return outcomes.then(([outcome]) => (outcome!.value ? (this.#received("name", outcome!) as Signal) : null));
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

  // The following methods are not steps. They take effect with the next step, or with the end of the run.

  /** Sets the status that the run's owner and participants can read: any JSON value of up to 16 KiB. */
  publish(status: unknown): void {
    checkIntegers("the status", status);
    this.#update().status = toJson(status);
  }

  /** Sets values by which runs can be listed. False, null and "" remove an attribute; undefined leaves it as it is. */
  setAttributes(attributes: Record<string, string | int64 | boolean | null | undefined>): void {
    for (const [name, value] of Object.entries(attributes)) {
      if (typeof value === "object" && value !== null) throw new Error(`the attribute ${name} must be a string, a number or a boolean`);
      if (value !== undefined) this.#update().attributes.set(name, value === false || value === null ? "" : String(value));
    }
  }

  /** Lets a user read the run's status and send it these signals. */
  admit(user: string, signals: readonly string[] = []): void {
    if (typeof user !== "string") throw new Error(`expected the name of a user, not ${inspect(user)}`);
    this.#update().participants.set(user, [...signals]);
  }

  /** Responds to the last signal, or to the one with this `request`, if its sender waits. */
  respond(result?: unknown, request = this.#replay.lastRequest): void {
    checkIntegers("the response", result);
    this.#respond({ request, result: result === undefined ? undefined : toJson(result) });
  }

  /** Like `respond`, but the sender gets a rejection. The run goes on. */
  rejectSignal(code: string, message?: string, request = this.#replay.lastRequest): void {
    if (typeof code !== "string" || code === "") throw new Error("the code of a rejection must be a string that is not empty");
    this.#respond({ request, rejected: { code, message } });
  }

  /** False for a run that had passed this place before the function had the patch. Constant within an iteration. */
  patched(name: string): boolean {
    const { call, position } = this.#active();
    const known = (this.#replay.patches ??= new Map<string, boolean>());
    if (!known.has(name)) {
      const stored = call.patches?.find((patch) => patch.name === name);
      const isNew = !stored && position === call.history.length && !call.replans;
      if (isNew) this.#update().patches.push(name);
      known.set(name, stored ? stored.step <= position : isNew);
    }
    return known.get(name)!;
  }

  #active(): Replay {
    if (this.#replay.hasEnded) throw new Error("only the saga's function can use this method of `run`, not a code step or a timer");
    return this.#replay;
  }

  #update(): RunUpdate {
    return (this.#active().update ??= { attributes: new Map(), participants: new Map(), responses: [], patches: [] });
  }

  #respond(response: Json): void {
    const { call, position } = this.#active();
    if (response["request"] && position === call.history.length) this.#update().responses.push(response);
  }

  #received(nameKey: "name" | "signal", { value, request = "" }: Outcome): object {
    const { name, payload } = value as Signal;
    this.#replay.lastRequest = request;
    return Object.defineProperty({ [nameKey]: name, payload, json: jsonIn(payload) }, "request", { value: request });
  }

  #call<Result>(source: string, call: Call<Result>, { compensate, ...options }: CallOptions<Result>): Promise<Result> {
    const outcomes = this.#calls(source, [call], { ...options, compensate: compensate && [compensate] }, {});
    return outcomes.then(([outcome]) => call.resultOf(outcome!.value));
  }

  #calls(source: string, calls: readonly Call[], options: StepOptions & { compensate?: unknown }, identity: Json): Promise<Outcome[]> {
    const compensate = (options.compensate as readonly AnyCompensation[] | undefined)?.slice();
    calls.forEach(checkCall);
    for (const compensation of compensate ?? []) if (compensation && typeof compensation !== "function") checkCall(compensation);
    return this.#step(source, calls, identity, { ...options, compensate });
  }

  #value<Result>(source: string, identity: Json): Promise<Result> {
    return this.#step(source, [], copyOf(identity), {}).then(([outcome]) => outcome!.value);
  }

  #step(source: string, calls: readonly Call[], identity: Json, options: PendingStep["options"]): Promise<Outcome[]> {
    const { pending } = this.#active();
    return new Promise((resolve) => pending.push({ source, calls, identity, options, resolve }));
  }
}
