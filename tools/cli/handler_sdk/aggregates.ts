// Aggregates

export interface Context {
  tenant: string;
  /** The entity's ID. */
  id: string;
  /** The number of the entity's events; 0 if it does not exist yet. */
  version: number;
  now: instant;
  /** Who sent the command; empty for timers and sagas. */
  principal: string;
  byOperator: boolean;
  commandId: string;
  /** A new integer below 2^53 for each call. */
  random: number;
  /** The command's W3C trace context, if it has one. */
  traceparent?: string;
  tracestate?: string;
}

type RemoteType = keyof RemoteAggregates;
type StateOf<Type extends RemoteType> = RemoteAggregates[Type]["state"];
type EventOf<Type extends RemoteType> = RemoteAggregates[Type]["event"];
type CommandsOf<Type extends RemoteType> = RemoteAggregates[Type]["commands"];
type EventsOf<Type extends RemoteType> = RemoteAggregates[Type]["events"];
type UpcastsOf<Type extends RemoteType> = RemoteAggregates[Type]["upcasts"];
type TimerOf<Type extends RemoteType> = RemoteAggregates[Type]["timer"];

/** Pure functions: the node may repeat a call or discard its result. */
export type AggregateRules<Type extends RemoteType> = {
  /** For each command: its events, or a rejection with one of its `$Bv.rejects`. */
  decide: {
    [Name in keyof CommandsOf<Type>]: (
      state: Immutable<StateOf<Type>>,
      command: CommandsOf<Type>[Name],
      context: Context,
    ) => Immutable<EventOf<Type> | EventOf<Type>[]> | Rejection<Member<RemoteAggregates[Type]["rejections"], Name> & string>;
  };
  /** For each event: changes the state in place. */
  evolve: { [Name in keyof EventsOf<Type>]: (state: StateOf<Type>, event: EventsOf<Type>[Name]) => void };
} & ([TimerOf<Type>] extends [never]
  ? { wakeUp?: never }
  : {
      /** When the entity is to receive a timer command; null for never. */
      wakeUp: (state: Immutable<StateOf<Type>>) => { at: instant | Date; command: Immutable<TimerOf<Type>> } | null;
    }) &
  ([keyof UpcastsOf<Type>] extends [never]
    ? { upcast?: never }
    : {
        /** For each event with `$Bv.replacedBy`: its successor. */
        upcast: UpcastsOf<Type>;
      });

interface UntypedRules {
  decide: Record<string, (state: unknown, command: unknown, context: Context) => unknown>;
  evolve: Record<string, (state: unknown, event: unknown) => unknown>;
  wakeUp?: (state: unknown) => unknown;
  upcast?: Record<string, (event: unknown) => unknown>;
}

export interface AggregateDefinition {
  readonly kind: "aggregate";
  readonly name: string;
  readonly rules: UntypedRules;
}

/** Implements an aggregate of the config's `[remote] aggregates`. */
export function aggregate<Type extends RemoteType>(name: Type, rules: AggregateRules<Type>): AggregateDefinition {
  return { kind: "aggregate", name, rules: rules as unknown as UntypedRules };
}

type AggregateCall = { tenant: string; type: string; entity: string; version: number; state: unknown } & (
  | { op: "decide"; command: unknown; context: Omit<Context, "tenant" | "id" | "version"> }
  | { op: "evolve"; events: unknown[] }
);

function applyEvent(rules: UntypedRules, state: unknown, stored: unknown): void {
  const [name, event] = memberOf(stored);
  const upcast = own(rules.upcast, name);
  if (upcast) return applyEvent(rules, state, synchronous(`upcast.${name}`, upcast(event)));
  const evolve = own(rules.evolve, name);
  if (!evolve) throw new Error(`evolve has no function for the event ${name}`);
  const returned = synchronous(`evolve.${name}`, evolve(state, event));
  if (!(returned instanceof Object) || returned === state) return;
  // An arrow function may also return the value that it has assigned to a field.
  const fields = Object.entries(state as Json);
  const isNewState = fields.length > 0 && fields.every(([field, value]) => field in returned && value !== returned);
  if (isNewState) throw new Error(`evolve.${name} must change the state in place, not return a new one`);
}

function evolveState(rules: UntypedRules, state: unknown, events: unknown[]): Json {
  for (const event of events) applyEvent(rules, state, event);
  return { state, wakeUp: rules.wakeUp && synchronous("wakeUp", rules.wakeUp(copyOf(state))) };
}

function runAggregate({ rules }: AggregateDefinition, call: AggregateCall): Json {
  if (call.op === "evolve") return evolveState(rules, call.state, call.events);
  const [name, command] = memberOf(call.command);
  const decide = own(rules.decide, name);
  if (!decide) throw new Error(`decide has no function for the command ${name}`);
  let decision: unknown;
  try {
    const context = { ...call.context, tenant: call.tenant, id: call.entity, version: call.version };
    // Only events may change the state, so `decide` and `wakeUp` get a copy.
    decision = synchronous(`decide.${name}`, decide(copyOf(call.state), command, context));
  } catch (error) {
    if (!(error instanceof Rejection)) throw error;
    decision = error;
  }
  if (decision instanceof Rejection) return { rejected: decision.rejected };
  const forgotten = forgottenEnding(undefined);
  if (forgotten) return { failed: forgotten };
  const events = Array.isArray(decision) ? decision : [decision];
  // `evolve` may put an event's objects into the state, and change them there.
  return { events, ...evolveState(rules, call.state, copyOf(events)) };
}
