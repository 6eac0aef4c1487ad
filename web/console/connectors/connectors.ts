// Connectors and webhook endpoints have different contracts. The pages see both in one form.
import type { AskOptions, BvConnectors, Endpoints } from "../../shared/client";
import { node } from "../../shared/node";
import type { Outcome } from "../../shared/use_answer";
import { may } from "../../shared/who";

const webhookPrefix = "webhook.", webhookPageSize = 200, webhookPagesMax = 5;
/** An endpoint's replay has no `fromBeginning`, and the time 0 counts as absent. */
const beforeAllEvents = "1970-01-01T00:00:01Z";

export const connectorAddress = (id: string): string => `/console/connectors/${encodeURIComponent(id)}`;
/** The endpoint's own ID, or undefined for a connector to a broker. */
export const endpointOf = (id: string): string | undefined => (id.startsWith(webhookPrefix) ? id.slice(webhookPrefix.length) : undefined);

export interface Summary {
  id: string;
  incoming: boolean;
  target: string;
  events: string[];
  status: BvConnectors.BvConnectorRow["status"] | Endpoints.WebhookRow["status"];
  delivered: number;
  failed: number;
  problem?: { code: string; message?: string; node?: string; since?: string | undefined } | undefined;
  replaying?: boolean;
  /** Absent where the node does not know it. */
  lagEvents?: number | undefined;
  oldestPendingAt?: string | undefined;
  deadLetterCount?: number | undefined;
}

export interface Details extends Summary {
  cursor: string;
  lastLoss: string;
  retries: { entity: string; version: number; lastVersion: number; failures: number; nextAt?: string }[];
  deadLetters: { id: string; type: string; entity: string; reason?: string; at?: string }[];
}

function summaryOfConnector({ direction, lagEvents, deadLetters, ...row }: BvConnectors.BvConnectorRow): Summary {
  return direction === "incoming" ? { ...row, incoming: true } : { ...row, incoming: false, lagEvents, deadLetterCount: deadLetters };
}

function summaryOfEndpoint(id: string, { url, events, status, delivered, failed }: Pick<Endpoints.WebhookRow, "url" | "events" | "status" | "delivered" | "failed">): Summary {
  return { id: webhookPrefix + id, incoming: false, target: url, events, status, delivered, failed };
}

async function listBrokerConnectors(signal: AbortSignal): Promise<Outcome<Summary[]>> {
  const list = await node.query("ListBvConnectors", {}, { signal });
  return list.ok ? { ok: true, value: list.value.items.map(summaryOfConnector) } : list;
}

/** The kinds that the user may read. A user who may read neither gets the node's rejection. */
export async function listConnectors(signal: AbortSignal): Promise<Outcome<Summary[]>> {
  const readsEndpoints = may("webhook:read");
  const list: Outcome<Summary[]> = readsEndpoints && !may("bv_connector:read") ? { ok: true, value: [] } : await listBrokerConnectors(signal);
  if (!list.ok || !readsEndpoints) return list;
  for (let pages = 0, cursor: string | undefined; pages === 0 || (cursor && pages < webhookPagesMax); ++pages) {
    const page = await node.query("ListWebhooks", { limit: webhookPageSize, cursor }, { signal });
    if (!page.ok) return page;
    list.value.push(...page.value.items.map((row) => summaryOfEndpoint(row.id, row)));
    cursor = page.value.nextCursor;
  }
  return list;
}

async function readEndpoint(id: string, signal: AbortSignal): Promise<Outcome<Details>> {
  const state = await node.state(`bv_webhook/${id}`, { signal });
  if (!state.ok) return state;
  const { status, disabledFor, pausedFor, failingSince, live, replay, replayed, missed, lastLoss } = state.value;
  const code = status === "disabled" ? disabledFor : pausedFor;
  const problem = code ? { code } : failingSince ? { code: "failing", since: failingSince } : undefined;
  const retries = [...live.retries, ...replayed.retries];
  return { ok: true, value: { ...summaryOfEndpoint(id, state.value), problem, replaying: !!replay, cursor: live.cursor, lastLoss, retries, deadLetters: missed } };
}

export async function readConnector(id: string, signal: AbortSignal): Promise<Outcome<Details>> {
  const endpoint = endpointOf(id);
  if (endpoint !== undefined) return readEndpoint(endpoint, signal);
  const [state, list] = await Promise.all([node.state(`bv_connector/${id}`, { signal }), listBrokerConnectors(signal)]);
  if (!state.ok) return state;
  if (!list.ok) return list;
  const summary = list.value.find((row) => row.id === id), { live, replayed, lastLoss, deadLetters } = state.value;
  if (!summary) return { ok: false, code: "connector_unknown", status: 404, detail: "there is no such connector" };
  return { ok: true, value: { ...summary, cursor: live.cursor, lastLoss, retries: [...live.retries, ...replayed.retries], deadLetters } };
}

export interface ReplayWindow {
  after: string | undefined;
  since: string | undefined;
  before: string | undefined;
  fromBeginning: boolean;
}

type Sent = Promise<Outcome<unknown>>;

export interface Commands {
  permitted: boolean;
  send: (command: "pause" | "resume" | "remove", how: AskOptions) => Sent;
  replay: (window: ReplayWindow, how: AskOptions) => Sent;
  retryAll: (how: AskOptions) => Sent;
  /** An endpoint has none of these three. */
  cancelReplay?: (how: AskOptions) => Sent;
  retry?: (event: string, how: AskOptions) => Sent;
  /** Undefined selects all. */
  discard?: (event: string | undefined, how: AskOptions) => Sent;
}

export function commandsOf(id: string): Commands {
  const endpoint = endpointOf(id);
  if (endpoint !== undefined) {
    const entity = `bv_webhook/${endpoint}` as const;
    return {
      permitted: may("webhook:manage"),
      send: (command, how) => node.ask(entity, command, {}, how),
      replay: ({ fromBeginning, since, ...rest }, how) => node.ask(entity, "replay", { ...rest, since: since ?? (fromBeginning ? beforeAllEvents : undefined) }, how),
      retryAll: (how) => node.ask(entity, "replay", { onlyMissed: true }, how),
    };
  }
  const entity = `bv_connector/${id}` as const;
  return {
    permitted: may("bv_connector:manage"),
    send: (command, how) => node.ask(entity, command, {}, how),
    replay: (window, how) => node.ask(entity, "replay", window, how),
    retryAll: (how) => node.ask(entity, "replayDeadLetters", {}, how),
    cancelReplay: (how) => node.ask(entity, "cancelReplay", {}, how),
    retry: (event, how) => node.ask(entity, "replayDeadLetters", { ids: [event] }, how),
    discard: (event, how) => node.ask(entity, "discardDeadLetters", event === undefined ? {} : { ids: [event] }, how),
  };
}
