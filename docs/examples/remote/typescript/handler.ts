// The protocol of remote handlers (docs/develop/remote-handlers.md), for any aggregate. Copy it as it is.
import { createServer, type Server } from "node:http";
import { text } from "node:stream/consumers";

/** An Int64 or UInt64 field: a number below 2^53 and a bigint from there on. Compute with `BigInt(value)`. */
export type Int64 = number | bigint;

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

type Call = { id: Int64; tenant: string; type: string; entity: string; version: number; state: unknown } & (
  | { op: "decide"; command: unknown; context: Omit<Context, "tenant" | "entity" | "version"> }
  | { op: "evolve"; events: unknown[] }
);

const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Like JSON.parse, but an integer that a number would round becomes a bigint. */
function parseExact(json: string): unknown {
  // Every decision has a 16-digit `random`, which is below 2^53.
  if (!/\d{17}|(?<!"random":)9\d{15}/.test(json)) return JSON.parse(json);
  const marked = json.replace(stringOrNumber, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `{"$exact":"${token}"}` : token,
  );
  return JSON.parse(marked, (_key, value) => (value?.$exact ? BigInt(value.$exact) : value));
}

/**
 * Like JSON.stringify, but with bigints. A number of 2^53 or more may already be rounded. It is written with an
 * exponent, which the node accepts for a Float64 field and rejects for an integer field.
 */
function stringifyExact(body: unknown): string {
  return JSON.stringify(body, (_key, value) => {
    if (typeof value === "bigint") return { $exact: String(value) };
    return Number.isInteger(value) && !Number.isSafeInteger(value) ? { $exact: value.toExponential() } : value;
  }).replace(/\{"\$exact":"([^"]+)"\}/g, "$1");
}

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
      const { protocol, calls } = parseExact(await text(request)) as { protocol: number; calls: Call[] };
      if (protocol !== 1) throw new Error(`protocol ${protocol} is not known`);
      response.setHeader("Content-Type", "application/json");
      response.end(stringifyExact({ answers: calls.map((call) => answer(types, call)) }));
    } catch (fault) {
      response.writeHead(400).end(String(fault));
    }
  }).listen(port, "127.0.0.1");
}
