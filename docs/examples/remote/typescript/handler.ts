// The protocol of remote handlers (docs/develop/remote-handlers.md), for any aggregate. Copy it as it is.
import { createServer, type Server } from "node:http";
import { text } from "node:stream/consumers";

export interface Context {
  tenant: string;
  entity: string;
  /** Events of the entity so far; 0: it does not exist yet. */
  version: number;
  now: string;
  /** Who asks; empty for timers and sagas. */
  principal: string;
  byOperator: boolean;
  commandId: string;
  random: number;
}

export interface Rejection {
  /** One of the command's $Bv.rejects. */
  code: string;
  message?: string;
  kind?: "conflict" | "not_found" | "forbidden" | "invalid";
  /** Time or other people can change it: the same command id is decided anew. */
  forNow?: boolean;
}

/** Pure functions: any of them may be called twice, or in vain. */
export interface Rules<State, Command, Event> {
  decide(state: State, command: Command, context: Context): Event[] | Rejection;
  evolve(state: State, event: Event): State;
  /** `() => null` if the contract has no $Bv.timer. */
  wakeUp(state: State): { at: string; command: Command } | null;
}

type AnyRules = Rules<unknown, unknown, unknown>;

type Call = { id: number; tenant: string; type: string; entity: string; version: number; state: unknown } & (
  | { op: "decide"; command: unknown; context: Omit<Context, "tenant" | "entity" | "version"> }
  | { op: "evolve"; events: unknown[] }
);

function after(rules: AnyRules, before: unknown, events: unknown[]): object {
  const state = events.reduce((now, event) => rules.evolve(now, event), before);
  return { state, wakeUp: rules.wakeUp(state) };
}

function answer(types: Record<string, AnyRules>, call: Call): object {
  const { id, tenant, entity, version } = call;
  try {
    const rules = types[call.type];
    if (!rules) throw new Error(`no rules for ${call.type}`);
    if (call.op === "evolve") return { id, ...after(rules, call.state, call.events) };
    const decided = rules.decide(call.state, call.command, { ...call.context, tenant, entity, version });
    if (!Array.isArray(decided)) return { id, rejected: decided };
    return { id, events: decided, ...after(rules, call.state, decided) };
  } catch (fault) {
    return { id, failed: String(fault) }; // the others of the batch are not to suffer
  }
}

/** Serves the rules, by the names of their aggregates, on a port of this machine. */
export function serve(types: Record<string, AnyRules>, port: number): Server {
  return createServer(async (request, response) => {
    try {
      const { protocol, calls } = JSON.parse(await text(request)) as { protocol: number; calls: Call[] };
      if (protocol !== 1) throw new Error(`protocol ${protocol} is not known`);
      response.setHeader("Content-Type", "application/json");
      response.end(JSON.stringify({ answers: calls.map((call) => answer(types, call)) }));
    } catch (fault) {
      response.writeHead(400).end(String(fault));
    }
  }).listen(port, "127.0.0.1");
}
