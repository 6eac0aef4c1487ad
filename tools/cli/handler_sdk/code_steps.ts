// Ordinary code as a step
//
// The node stores a code step like any other, and then asks the handler to execute an attempt. The handler replays the
// function up to that step to obtain the closure, starts it, and responds at once. The node polls for the result.

export interface StepContext<Details = unknown> {
  /** The same for all attempts, also after a restart. Give it to whatever the code changes. It has the form of a UUID. */
  readonly idempotencyKey: string;
  /** From 1. */
  readonly attempt: number;
  /** Aborted when the run is cancelled, when a newer attempt starts, or when the node no longer asks for the result. */
  readonly signal: AbortSignal;
  /** The last details that an earlier attempt has recorded. After a crash, its most recent ones may be missing. */
  readonly lastHeartbeat: Recorded<Details> | undefined;
  /** Shows that the code is making progress. The details are JSON of up to 16 KiB. */
  readonly heartbeat: (details?: Details) => void;
}

export type StepCode<Value, Details = unknown> = (context: StepContext<Details>) => Value | PromiseLike<Value>;

/** A value after it has been stored as JSON. */
export type Recorded<Value> =
  Value extends Rejection ? never
  : Value extends Date ? instant
  : Value extends bigint ? int64
  : Value extends (infer Element)[] ? (Element[] extends Value ? Recorded<Element>[] : { [Index in keyof Value]: Recorded<Value[Index]> })
  : Value extends object ? { [Key in keyof Value]: Recorded<Value[Key]> }
  : Value;

class CodeCall<Result> extends Call<Result> {
  readonly work: StepCode<unknown>;
  constructor(name: string, work: StepCode<unknown>) {
    super({ kind: "code", name }, {});
    this.work = work;
  }
}

/**
 * Runs code in this process, at least once, and records its result as JSON. An exception is retried. `reject(code)`,
 * returned or thrown, is final and means that the code has had no effect. A replay must repeat the name.
 */
export function code<Value, Details = unknown>(name: string, work: StepCode<Value, Details>): Call<Recorded<Value>> {
  if (typeof name !== "string" || name === "" || typeof work !== "function") throw new Error("a code step needs a name and a function");
  return new CodeCall(name, work as StepCode<unknown>);
}

interface AttemptCall {
  tenant: string;
  saga: string;
  version: number;
  run: string;
  key: string;
  attempt: number;
}

type ExecuteCall = AttemptCall & ReplayCall & { op: "execute"; name: string; call: number; compensation: boolean; heartbeat?: string };
type PollCall = AttemptCall & { op: "poll"; cancels: boolean };

/** One attempt, while it runs and for some time afterwards. */
interface Execution {
  readonly attempt: number;
  /** Tells apart runs of the same ID, for example after the node's data was deleted. */
  readonly startedAt: instant;
  readonly began: number;
  readonly scope: Scope;
  readonly controller: AbortController;
  heartbeats: number;
  /** The last details, as JSON. */
  heartbeat: string | undefined;
  /** Since the node last asked. A timer counts them, so the time for which the process is blocked does not add up. */
  idleSeconds: number;
  /** The response once the code has ended, and the size of its result. */
  end?: Json;
  size: number;
  /** The node has been sent its exception. A redrive counts attempts from 1 again, and must run the code again. */
  hasReportedError: boolean;
}

const heartbeatSizeMax = 16 * 1024;
/** Above any limit of the node, which reports an oversized result itself. Below `resultSizeMax` after escaping. */
const stepResultSizeMax = 15 * 1024 * 1024;
const errorLengthMax = 2000;
/** For an execution that the node no longer asks for: one that runs is aborted, and one that has ended is forgotten. */
const abortAfterSeconds = 10;
const forgetAfterSeconds = 60;
const endedExecutionsMax = 10_000;
const endedExecutionsSizeMax = 64 * 1024 * 1024;

function codeOf(step: PendingStep, call: ExecuteCall): StepCode<unknown> {
  const found = call.compensation ? compensationsOf(step, call)?.[call.call] : step.calls[call.call];
  if (found instanceof CodeCall && found.target["name"] === call.name) return found.work;
  throw new Error(`${step.source}: this step does not have the code '${call.name}'`);
}

function endOfCode(value: unknown, { compensation }: ExecuteCall): [end: Json, size: number] {
  if (value instanceof Rejection) return [{ rejected: { ...value.rejected, message: value.rejected.message?.slice(0, errorLengthMax) } }, 0];
  const forgotten = forgottenEnding(undefined);
  if (forgotten) return [{ unrecordable: forgotten }, 0];
  if (value === undefined || compensation) return [{ ended: {} }, 0];
  try {
    const result = toJson(value);
    const size = Buffer.byteLength(result);
    return size <= stepResultSizeMax ? [{ ended: { result } }, size] : [{ unrecordable: `it has ${size} bytes` }, 0];
  } catch (error) {
    return [{ unrecordable: String(error) }, 0];
  }
}

function contextOf(execution: Execution, { key, attempt }: ExecuteCall): StepContext {
  return {
    idempotencyKey: key,
    attempt,
    signal: execution.controller.signal,
    lastHeartbeat: execution.heartbeat === undefined ? undefined : parseJson(execution.heartbeat),
    heartbeat(details) {
      const json = details === undefined ? execution.heartbeat : toJson(details);
      if (json && Buffer.byteLength(json) > heartbeatSizeMax) throw new Error(`the details of a heartbeat exceed ${heartbeatSizeMax} bytes`);
      execution.heartbeat = json;
      execution.heartbeats += 1;
    },
  };
}

/** An exception in a listener of the signal belongs to the execution, not to the call that aborts it. */
const abortExecution = ({ scope, controller }: Execution, reason: string): void =>
  scopes.run(scope, () => controller.abort(Object.assign(new Error(reason), { name: "AbortError" })));

/** The latest attempt of each code call. */
class Executions {
  readonly #running = new Map<string, Execution>();
  /** The oldest first. */
  readonly #ended = new Map<string, Execution>();
  #endedSize = 0;
  /** Includes code that goes on after it was aborted. */
  #concurrent = 0;
  readonly #concurrentMax: number;
  #timer: NodeJS.Timeout | undefined;

  constructor(concurrentMax: number) {
    if (!(concurrentMax >= 1)) throw new Error("maxConcurrentSteps must be at least 1");
    this.#concurrentMax = concurrentMax;
  }

  async execute(definition: SagaDefinition, call: ExecuteCall): Promise<Json> {
    let work: StepCode<unknown> | undefined;
    const { failed } = await runSaga(definition, call, (step) => ((work = codeOf(step, call)), {}));
    const id = Executions.#idOf(call);
    const found = this.#find(id);
    const earlier = found?.startedAt === call.startedAt ? found : undefined;
    // An attempt may also succeed after the node has stopped waiting for it.
    const hasSucceeded = earlier?.end?.["ended"] && !earlier.controller.signal.aborted;
    if (earlier && (hasSucceeded || (earlier.attempt === call.attempt && !earlier.hasReportedError))) return Executions.#report(earlier);
    if (!work) return { failed: failed ?? `it ends before the step '${call.name}'` };
    this.#forget(id, "a newer attempt has started");
    if (this.#concurrent >= this.#concurrentMax) return { busy: true };
    // The node learns of heartbeats with a delay, so the previous attempt may have newer details.
    const isPrevious = earlier && (earlier.attempt === call.attempt || earlier.attempt === call.attempt - 1);
    const execution = this.#start(id, call, work, (isPrevious ? earlier.heartbeat : undefined) ?? call.heartbeat);
    await microtasksDone();
    return Executions.#report(execution);
  }

  poll(call: PollCall): Json {
    const execution = this.#find(Executions.#idOf(call));
    if (execution?.attempt !== call.attempt) return { unknown: true };
    if (call.cancels && !execution.end) abortExecution(execution, "the run is being compensated");
    return Executions.#report(execution);
  }

  static #idOf({ tenant, run, key }: AttemptCall): string {
    return `${tenant}/${run}/${key}`;
  }

  static #report(execution: Execution): Json {
    const { end, began, heartbeats, heartbeat } = execution;
    execution.idleSeconds = 0;
    if (!end) return { running: { elapsedMs: Math.floor(performance.now() - began), heartbeats, heartbeat } };
    execution.hasReportedError = !end["ended"] && (!end["rejected"] || (end["rejected"] as RejectionOptions).forNow === true);
    return end;
  }

  #find(id: string): Execution | undefined {
    return this.#running.get(id) ?? this.#ended.get(id);
  }

  #start(id: string, call: ExecuteCall, work: StepCode<unknown>, heartbeat: string | undefined): Execution {
    const fail = (description: string): void => this.#end(id, execution, { threw: description.slice(0, errorLengthMax) }, 0);
    const onEscapedError = (description: string): void => {
      fail(description);
      abortExecution(execution, "the attempt has failed");
    };
    const execution: Execution = {
      attempt: call.attempt,
      startedAt: call.startedAt,
      began: performance.now(),
      scope: { onEscapedError },
      controller: new AbortController(),
      heartbeats: 0,
      heartbeat,
      idleSeconds: 0,
      size: 0,
      hasReportedError: false,
    };
    this.#running.set(id, execution);
    this.#concurrent += 1;
    this.#timer ??= setInterval(() => this.#countSecond(), 1000).unref();
    void scopes.run(execution.scope, async () => {
      try {
        this.#end(id, execution, ...endOfCode(await work(contextOf(execution, call)), call));
      } catch (error) {
        if (error instanceof Rejection) this.#end(id, execution, ...endOfCode(error, call));
        else fail(describeError(error));
      } finally {
        this.#concurrent -= 1;
      }
    });
    return execution;
  }

  #end(id: string, execution: Execution, end: Json, size: number): void {
    execution.scope.hasResponded = true;
    // Code that was aborted and forgotten may have returned a partial result.
    if (this.#running.get(id) !== execution) return;
    this.#running.delete(id);
    this.#ended.set(id, Object.assign(execution, { end, size, idleSeconds: 0 }));
    this.#endedSize += size;
    for (const oldest of this.#ended.keys()) {
      if (this.#ended.size <= endedExecutionsMax && this.#endedSize <= endedExecutionsSizeMax) break;
      this.#forget(oldest, "");
    }
  }

  /** Aborts the execution if it is running. */
  #forget(id: string, reason: string): void {
    const execution = this.#find(id);
    if (!execution) return;
    if (this.#ended.delete(id)) this.#endedSize -= execution.size;
    if (this.#running.delete(id)) abortExecution(execution, reason);
  }

  #countSecond(): void {
    for (const [id, execution] of [...this.#running, ...this.#ended])
      if (++execution.idleSeconds > (execution.end ? forgetAfterSeconds : abortAfterSeconds)) this.#forget(id, "the node no longer asks for the result");
    if (this.#running.size + this.#ended.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}
