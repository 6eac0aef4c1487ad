// Client types that are independent of the contracts.
// An entity is `type/id`, such as "cart/alice". If the contract has such a route, a type alone means the caller's own
// entity or a new one.

export interface Options {
  /** The node's URL; default: the page's origin. Its host selects the tenant of anonymous callers. */
  url?: string;
  /** A token or API key, which also selects the tenant. A function is called before each attempt. */
  token?: string | (() => string | Promise<string>);
  /** The user ID, in auth mode `dev`. */
  user?: string;
  /** A cookie for Node, as "name=value". Browsers send their own cookies. */
  cookie?: string;
  /** How long to keep retrying after the first attempt; default: 30 s. 0 disables retries. */
  retryForMs?: number;
  /** How long one attempt waits for a response; default: 15 s. */
  timeoutMs?: number;
  /** A stream that is silent for this long is reconnected; default: 45 s. The node sends a heartbeat every 15 s. */
  silenceMs?: number;
  /** Called before each retry, with its cause and delay. */
  onRetry?: (why: Problem, pauseMs: number) => void;
  /** Replaces the global `fetch`, for example to add headers. */
  fetch?: (url: string, how: RequestInit) => Promise<Response>;
}

export interface CallOptions {
  /** Aborts the call, which then throws the signal's reason. A command may still have been applied. */
  signal?: AbortSignal;
}
export interface AskOptions extends CallOptions {
  /** The idempotency key: commands with the same key take effect once. Default: a new key for each call. */
  key?: string;
  /** Only if the entity is at this version, else `version_mismatch`; 0: only if it does not exist. */
  ifVersion?: number;
}
export interface ReadOptions extends CallOptions {
  /** Reads the node's local state, even without a leader. It may lack acknowledged writes. */
  stale?: boolean;
}
export interface FollowOptions<Wanted, Entity> extends CallOptions {
  /** Types of entities or of events; default: all that the caller may read. */
  types?: readonly Wanted[];
  entity?: Entity;
  /** A cursor, or "start" for the whole log; default: from now on. */
  after?: string | undefined;
}

/** Codes that any call may end with. `node_unreachable` (status 0) and `bad_answer` are the client's own. */
export type CommonCode =
  | "node_unreachable" | "bad_answer" | "not_found" | "version_mismatch" | "command_id_reused" | "id_taken"
  | "forbidden" | "user_required" | "login_required" | "bad_token" | "token_expired";
declare enum other_code { other = "(another code)" }
/** Any other code, such as an exceeded limit, overload or a newer contract's rejection. Compare `String(code)`. */
export type OtherCode = other_code;

/** Why a call failed. */
export interface Problem<Code = string> {
  ok: false;
  code: Code;
  /** The HTTP status; 0 if there was no response. */
  status: number;
  /** A human-readable description. */
  detail: string;
  /** The field or header that is wrong. */
  path?: string;
  correlationId?: string;
  /** The suggested delay before a retry. */
  retryAfterMs?: number;
  /** True if the command may have been applied. Resend it with `key` to find out. */
  unsure?: boolean;
  /** The command's idempotency key. */
  key?: string;
}
type EachProblem<Code> = Code extends unknown ? Problem<Code> : never;
/** Check `ok`, then `code`. */
export type Result<Value, Rejection = never, Beside = unknown> =
  | ({ ok: true; value: Value } & Beside)
  | EachProblem<Rejection | CommonCode | OtherCode>;

// Lowercase, so that no struct of a contract shadows them.
/** RFC 3339; responses have millisecond precision. */
export type instant = string;
export type instant_or_date = instant | Date;
export type base64 = string;

export interface Receipt<Type, EventType> {
  type: Type;
  id: string;
  version: number;
  events: EventType[];
}
export interface Accepted {
  /** The path of the created resource. */
  location: string | undefined;
  /** True if this repeats the first response for the idempotency key. */
  repeated: boolean;
}
export interface Envelope<EventType, Payload> {
  /** The unique ID of the event. */
  eventId: string;
  eventType: EventType;
  occurredAt: instant;
  producer: string;
  traceId: string;
  correlationId: string;
  schemaVersion: number;
  tenantId: string;
  /** The entity, such as "cart/alice". */
  partitionKey: string;
  actor?: string;
  onBehalfOf?: string;
  payload: Payload;
}
/** An event stream that can be iterated once. Leaving the loop closes it. */
export interface Following<Told> extends AsyncIterable<Told & { /** The position after this event. */ cursor: string }> {
  /** The position after all events yielded so far. Pass it as `after` to resume. */
  readonly cursor: string;
  /** Ends the loop, even while it is waiting. */
  close(): void;
}

type Member<Of, Name> = Of[Name & keyof Of];
type CommandsOf<A, Type> = Member<Member<A, Type>, "commands">;
type EventsOf<A, Type> = Member<Member<A, Type>, "events">;
type KeysWith<Of, Shape> = { [Name in keyof Of]: Of[Name] extends Shape ? Name : never }[keyof Of];
type EntityIn<A> = `${keyof A & string}/${string}`;
type TypeOf<Entity> = Entity extends `${infer Type}/${string}` ? Type : Entity;
type CommandNames<A, Entity> = Entity extends `${infer Type}/${string}`
  ? keyof CommandsOf<A, Type> : KeysWith<CommandsOf<A, Entity>, { withoutId: true }>;
type EventTypes<A> = { [Type in keyof A]: keyof EventsOf<A, Type> }[keyof A];
type EventsIn<A, Wanted> = {
  [Type in keyof A]: {
    [Name in keyof EventsOf<A, Type>]: [Extract<Type | Name, Wanted>] extends [never] ? never : Envelope<Name, EventsOf<A, Type>[Name]>;
  }[keyof EventsOf<A, Type>];
}[keyof A];
type Arguments<Fields, How> = {} extends Fields ? [fields?: Fields, how?: How] : [fields: Fields, how?: How];

/** `A`: the aggregates, `Q`: the queries. */
export interface ClientFor<A, Q> {
  /** Sends a command. Retries with the same key after a missing response or a temporary error. */
  ask<Entity extends EntityIn<A> | keyof A, Name extends CommandNames<A, Entity>, Command extends Member<CommandsOf<A, TypeOf<Entity>>, Name>>(
    entity: Entity, command: Name, ...rest: Arguments<Member<Command, "fields">, AskOptions>
  ): Promise<Result<Receipt<TypeOf<Entity>, keyof EventsOf<A, TypeOf<Entity>>> & Member<Command, "makes">, Member<Command, "rejections">, Accepted>>;
  state<Entity extends EntityIn<A> | KeysWith<A, { withoutId: true }>>(
    entity: Entity, how?: ReadOptions
  ): Promise<Result<Member<Member<A, TypeOf<Entity>>, "state">, never, { version: number }>>;
  query<Name extends keyof Q>(
    name: Name, ...rest: Arguments<Member<Q[Name], "fields">, ReadOptions>
  ): Promise<Result<Member<Q[Name], "answer">, Member<Q[Name], "rejections">>>;
  /** All pages of a query that has a `cursor`. Throws ProblemError. */
  pages<Name extends KeysWith<Q, { paged: true }>>(
    name: Name, ...rest: Arguments<Member<Q[Name], "fields">, ReadOptions>
  ): AsyncIterable<Member<Q[Name], "answer">>;
  /** An entity's events after a version, oldest first, read `limit` at a time. Throws ProblemError. */
  history<Entity extends EntityIn<A>>(
    entity: Entity, how?: ReadOptions & { after?: number; limit?: number }
  ): AsyncIterable<EventsIn<A, TypeOf<Entity>>>;
  /**
   * Events as they are committed, including every event after the promise resolves. A lost stream is resumed
   * from its cursor, with unlimited retries. Throws ProblemError whenever the node rejects the stream.
   */
  follow<Entity extends EntityIn<A> = EntityIn<A>, Wanted extends keyof A | EventTypes<A> = TypeOf<Entity> & keyof A>(
    how?: FollowOptions<Wanted, Entity>
  ): Promise<Following<EventsIn<A, Wanted>>>;
}
