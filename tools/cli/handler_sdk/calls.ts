// The calls that a saga can make

/** Describes a call. Nothing happens until it is passed to a step, such as `run.call`. */
export class Call<Result = unknown> {
  /** What a replay must repeat. */
  readonly target: Json;
  readonly data: Json;
  readonly resultOf: (value: never) => Result;

  constructor(target: Json, data: Json, resultOf: (value: never) => Result = (value) => value) {
    this.target = target;
    this.data = copyOf(data);
    this.resultOf = resultOf;
  }

  /** Makes `await to(…)` an error for the compiler, and parks a run that does it anyway. */
  then(): void {
    const scope = scopes.getStore();
    if (!scope) throw new Error("only a saga can make a call, with run.call()");
    scope.awaitedCall ??= toJson(this.target);
  }
}

/** The argument may be omitted if it has no required field. */
type Fields<Value> = Record<string, never> extends Value ? [fields?: Value] : [fields: Value];

export interface Receipt<Event> {
  /** The entity's version after the command. */
  version: number;
  readonly events: Event[];
}

function receiptOf<Event>({ version, events }: { version: number; events?: Event[] }): Receipt<Event> {
  return {
    version,
    get events() {
      if (!events) throw new Error("the command succeeded, but its events are too large to return; read the state instead");
      return events;
    },
  };
}

/** Sends a command to an entity. */
export function to<Type extends keyof Aggregates, Name extends keyof Aggregates[Type]["commands"]>(
  type: Type,
  id: string,
  command: Name,
  ...[fields]: Fields<Aggregates[Type]["commands"][Name]>
): Call<Receipt<Aggregates[Type]["event"]>> {
  return new Call({ kind: "command", type, id, command }, { fields: fields ?? {} }, receiptOf<Aggregates[Type]["event"]>);
}

/** Reads the state of an entity; null if it does not exist. */
export function stateOf<Type extends keyof Aggregates>(type: Type, id: string): Call<Aggregates[Type]["state"] | null> {
  return new Call({ kind: "state", type, id }, {});
}

/** Runs a query of any read model. */
export function query<Name extends keyof Queries>(name: Name, ...[fields]: Fields<Queries[Name]["fields"]>): Call<Queries[Name]["response"]> {
  return new Call({ kind: "query", query: name }, { fields: fields ?? {} });
}

export interface HttpOptions {
  json?: unknown;
  /** Instead of `json`; set a Content-Type in `headers`. */
  body?: string;
  /** Here and in `query`, a value that is undefined or null is omitted. */
  headers?: Record<string, string | null | undefined>;
  query?: Record<string, string | int64 | boolean | null | undefined>;
}

export interface HttpResponse<Body = unknown> {
  status: number;
  /** The names are in lowercase. */
  headers: Record<string, string>;
  /** Throws unless the body is text in UTF-8 or in the charset of its Content-Type. */
  readonly body: string;
  readonly bytes: Uint8Array;
  /** The parsed body, or undefined if it is not JSON. Nothing checks it against `Body`. */
  json: Body;
}

function jsonIn(text: string): unknown {
  try {
    return parseJson(text.replace(/^\ufeff/, ""));
  } catch {
    return undefined;
  }
}

function decodeText(bytes: Uint8Array, contentType = ""): string | undefined {
  try {
    return new TextDecoder(/charset="?([\w-]+)/i.exec(contentType)?.[1], { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/** The node adds `bodyBase64` if the body is not UTF-8. */
type StoredResponse = Pick<HttpResponse, "status" | "headers" | "body"> & { bodyBase64?: base64 };

function responseOf<Body>({ status, headers, body, bodyBase64 }: StoredResponse): HttpResponse<Body> {
  const bytes = (): Uint8Array => (bodyBase64 === undefined ? Buffer.from(body) : Buffer.from(bodyBase64, "base64"));
  const text = bodyBase64 === undefined ? body : decodeText(bytes(), headers["content-type"]);
  const response = {
    status,
    headers,
    get body() {
      if (text === undefined) throw new Error("the response is not text in UTF-8 or in its declared charset; read `bytes` instead");
      return text;
    },
    json: text === undefined ? undefined : jsonIn(text),
  };
  // Not enumerable, so that a response can be a run's output.
  return Object.defineProperty(response, "bytes", { get: bytes }) as HttpResponse<Body>;
}

const textsOf = (values: HttpOptions["query"] = {}): Json =>
  Object.fromEntries(Object.entries(values).flatMap(([name, value]) => (value === undefined || value === null ? [] : [[name, String(value)]])));

/** Calls a service of the config. Each element of a `path` that is a list is escaped as one segment. */
export function http<Body = unknown>(
  service: string,
  method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE",
  path: string | readonly string[],
  { json, body, headers, query: parameters }: HttpOptions = {},
): Call<HttpResponse<Body>> {
  if (json !== undefined && body !== undefined) throw new Error("an HTTP call takes `json` or `body`, not both");
  const data = { body: json === undefined ? body : toJson(json), headers: textsOf(headers), query: textsOf(parameters) };
  return new Call({ kind: "http", service, method, path }, data, responseOf<Body>);
}

export interface Signal<Name extends string = string> {
  name: Name;
  payload: string;
  /** The parsed payload, or undefined if it is not JSON. */
  json: unknown;
  /** For `run.respond` and `run.rejectSignal`. Empty if the sender does not wait. Not enumerable. */
  readonly request: string;
}

/** A payload that is not a string is sent as JSON. */
const payloadOf = (payload: unknown = ""): string => (typeof payload === "string" ? payload : toJson(payload));

/** A saga of this handler, or the name of a saga in any language. */
export type SagaReference<Input = never, Output = unknown> = SagaDefinition<Input, Output> | string;

const nameOfSaga = (saga: SagaReference): string => (typeof saga === "string" ? saga : saga.name);

export interface ChildOptions {
  owner?: string;
  /** Delivered with the start, also if the run exists. */
  signal?: { name: string; payload?: unknown };
  /** How often a child that ends compensated runs again, under the same ID. Default: 0. */
  restarts?: number;
  /** Once no restarts are left, the call fails (the default), or returns null, or parks this run. */
  onFailure?: "compensate" | "continue" | "escalate";
  /** For a child that is still running when this run ends. Default: cancelIfCompensated. */
  onParentEnd?: "cancelIfCompensated" | "cancel" | "abandon";
  /** With false, the call returns null once the child has started. */
  wait?: boolean;
  /** Short for `wait: false` and `onParentEnd: "abandon"`. */
  detached?: boolean;
}

/** The options with which a call that succeeds has the child's output. */
type AwaitedChildOptions = ChildOptions & { onFailure?: "compensate" | "escalate"; wait?: true; detached?: false };

/** Starts a child saga and returns its output. By default, the call fails unless the child completes. */
export function toSaga<Input = object, Output = unknown>(
  saga: SagaReference<Input, Output>,
  id: string,
  input: NoInfer<Input>,
  options?: AwaitedChildOptions,
): Call<Output>;
export function toSaga<Input = object, Output = unknown>(
  saga: SagaReference<Input, Output>,
  id: string,
  input: NoInfer<Input>,
  options: ChildOptions,
): Call<Output | null>;
export function toSaga(saga: SagaReference, id: string, input: unknown, { signal, detached, ...options }: ChildOptions = {}): Call {
  checkIntegers("the input", input);
  if (detached && (options.wait || (options.onParentEnd ?? "abandon") !== "abandon"))
    throw new Error('`detached` means `wait: false` and `onParentEnd: "abandon"`, so it cannot have other values for them');
  const { wait, ...rest } = detached ? { ...options, wait: false, onParentEnd: "abandon" } : options;
  const data = { ...rest, input, signal: signal && { name: signal.name, payload: payloadOf(signal.payload) } };
  const mayLackOutput = wait === false || options.onFailure === "continue";
  return new Call({ kind: "saga", saga: nameOfSaga(saga), id, wait }, data, (output: unknown) => (mayLackOutput ? (output ?? null) : output));
}

/** Sends a signal to another run. */
export function signalSaga(saga: SagaReference, id: string, name: string, payload?: unknown): Call<void> {
  return new Call({ kind: "signal", saga: nameOfSaga(saga), id, name }, { payload: payloadOf(payload) }, () => undefined);
}

/** Cancels another run, without waiting for its end. */
export function cancelSaga(saga: SagaReference, id: string, reason = ""): Call<void> {
  return new Call({ kind: "cancel", saga: nameOfSaga(saga), id }, { reason }, () => undefined);
}

/** The first time of a rule after `run.now()`. The node computes it. */
export interface NextTime {
  rule: string;
  zone: string;
}

/** For `run.sleepUntil` and `run.wait`. */
export const nextTime = (rule: string, zone = "UTC"): NextTime => ({ rule, zone });
