// What a client offers, whatever the contracts: types alone.
// An entity is `type/id`, as "cart/alice". Its type alone means the caller's own or a new one, where the contract has a route for that.

export interface Options {
  /** Where the node is, as "https://shop.example"; default: the page's own origin. Who shows no credential is in the tenant of this host. */
  url?: string;
  /** A token or an API key, which also says the tenant. A function is asked before each attempt, so it can renew one. */
  token?: string | (() => string | Promise<string>);
  /** Who asks, in auth mode `dev`. */
  user?: string;
  /** For Node, as "name=value". A browser shows its own cookies. */
  cookie?: string;
  /** How long after its first attempt a call is still tried again; default: 30 s. With 0 it is tried once. */
  retryForMs?: number;
  /** How long one attempt waits for its answer; default: 15 s. */
  timeoutMs?: number;
  /** A stream that says nothing for so long counts as lost; default: 45 s. The node speaks every 15 s. */
  silenceMs?: number;
  /** Hears why something is tried again, and after what pause. */
  onRetry?: (why: Problem, pauseMs: number) => void;
  /** Instead of the global one: to add headers, say. */
  fetch?: (url: string, how: RequestInit) => Promise<Response>;
}

export interface CallOptions {
  /** Ends the call, which then throws the signal's reason. A command may have happened. */
  signal?: AbortSignal;
}
export interface AskOptions extends CallOptions {
  /** The command acts once under it, however often it is sent; default: a new one for each call. */
  key?: string;
  /** Only if the entity is at this version, else `version_mismatch`; 0: only if it does not exist. */
  ifVersion?: number;
}
export interface ReadOptions extends CallOptions {
  /** Take what the node has, also without a leader; it may lack what was answered before. */
  stale?: boolean;
}
export interface FollowOptions<Wanted, Entity> extends CallOptions {
  /** Types of entities or of events; default: all that the caller may hear. */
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
/** Any other text: a limit that is broken, a node that is too busy, a rejection of a later contract. Compare `String(code)`. */
export type OtherCode = other_code;

/** Why a call came to nothing. */
export interface Problem<Code = string> {
  ok: false;
  code: Code;
  /** Of HTTP; 0 if no answer came. */
  status: number;
  /** For people. */
  detail: string;
  /** The field or header that is wrong. */
  path?: string;
  correlationId?: string;
  /** Asking again after so long may give another answer. */
  retryAfterMs?: number;
  /** Of a command: true if it may have happened. Send it again with `key` to find out. */
  unsure?: boolean;
  /** Of a command: its idempotency key. */
  key?: string;
}
type EachProblem<Code> = Code extends unknown ? Problem<Code> : never;
/** Look at `ok`, then at `code`. */
export type Result<Value, Rejection = never, Beside = unknown> =
  | ({ ok: true; value: Value } & Beside)
  | EachProblem<Rejection | CommonCode | OtherCode>;

// In small letters, so that no struct of a contract hides them.
/** RFC 3339; in answers to the millisecond. */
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
  /** The path under which what was made can be read. */
  location: string | undefined;
  /** This is the first answer to the key again. */
  repeated: boolean;
}
export interface Envelope<EventType, Payload> {
  /** Unique for ever. */
  eventId: string;
  eventType: EventType;
  occurredAt: instant;
  producer: string;
  traceId: string;
  correlationId: string;
  schemaVersion: number;
  tenantId: string;
  /** The entity, as "cart/alice". */
  partitionKey: string;
  actor?: string;
  onBehalfOf?: string;
  payload: Payload;
}
/** Leaving the loop closes it. It is read once. */
export interface Following<Told> extends AsyncIterable<Told & { /** The place behind this event. */ cursor: string }> {
  /** Behind all that was handed out so far: `after` of whoever goes on. */
  readonly cursor: string;
  /** Ends the loop, also one that is waiting. */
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
  /** Sends a command, again and again under one key while no answer comes or the node says "not now". */
  ask<Entity extends EntityIn<A> | keyof A, Name extends CommandNames<A, Entity>, Command extends Member<CommandsOf<A, TypeOf<Entity>>, Name>>(
    entity: Entity, command: Name, ...rest: Arguments<Member<Command, "fields">, AskOptions>
  ): Promise<Result<Receipt<TypeOf<Entity>, keyof EventsOf<A, TypeOf<Entity>>> & Member<Command, "makes">, Member<Command, "rejections">, Accepted>>;
  state<Entity extends EntityIn<A> | KeysWith<A, { withoutId: true }>>(
    entity: Entity, how?: ReadOptions
  ): Promise<Result<Member<Member<A, TypeOf<Entity>>, "state">, never, { version: number }>>;
  query<Name extends keyof Q>(
    name: Name, ...rest: Arguments<Member<Q[Name], "fields">, ReadOptions>
  ): Promise<Result<Member<Q[Name], "answer">, Member<Q[Name], "rejections">>>;
  /** The pages of a query that has a `cursor`, to the last. Throws ProblemError. */
  pages<Name extends KeysWith<Q, { paged: true }>>(
    name: Name, ...rest: Arguments<Member<Q[Name], "fields">, ReadOptions>
  ): AsyncIterable<Member<Q[Name], "answer">>;
  /** An entity's events behind a version, oldest first, read `limit` at a time. Throws ProblemError. */
  history<Entity extends EntityIn<A>>(
    entity: Entity, how?: ReadOptions & { after?: number; limit?: number }
  ): AsyncIterable<EventsIn<A, TypeOf<Entity>>>;
  /**
   * Events as they are committed; whatever happens after the promise is kept is among them. A stream that is lost is opened again
   * where it was, for as long as that takes. Throws ProblemError if the node refuses it, then or later.
   */
  follow<Entity extends EntityIn<A> = EntityIn<A>, Wanted extends keyof A | EventTypes<A> = TypeOf<Entity> & keyof A>(
    how?: FollowOptions<Wanted, Entity>
  ): Promise<Following<EventsIn<A, Wanted>>>;
}
