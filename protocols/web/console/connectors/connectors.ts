// Connectors and webhook endpoints have different contracts. The pages see both in one form.
import type { AskOptions, BvConnectors, Endpoints } from "../../shared/client";
import { node } from "../../shared/node";
import type { Outcome } from "../../shared/use_answer";
import { may } from "../../shared/who";

const webhookPrefix = "webhook.", webhookPageSize = 200, webhookPagesMax = 5;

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
  /** Absent for an incoming connector. */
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

function summaryOfEndpoint({ id, url, problem, failingSince, deadLetters, ...row }: Endpoints.WebhookRow): Summary {
  return { ...row, id: webhookPrefix + id, incoming: false, target: url, deadLetterCount: deadLetters, problem: problem ? { code: problem, since: failingSince } : undefined };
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
    list.value.push(...page.value.items.map(summaryOfEndpoint));
    cursor = page.value.nextCursor;
  }
  return list;
}

const unknownConnector = { ok: false, code: "connector_unknown", status: 404, detail: "there is no such connector" } as const;

async function readEndpoint(id: string, signal: AbortSignal): Promise<Outcome<Details>> {
  const [state, page] = await Promise.all([node.state(`bv_webhook/${id}`, { signal }), node.query("ListWebhooks", { webhook: id }, { signal })]);
  if (!state.ok) return state;
  if (!page.ok) return page;
  const [row] = page.value.items, { live, replayed, missed, lastLoss } = state.value;
  if (!row) return unknownConnector;
  return { ok: true, value: { ...summaryOfEndpoint(row), cursor: live.cursor, lastLoss, retries: [...live.retries, ...replayed.retries], deadLetters: missed } };
}

export async function readConnector(id: string, signal: AbortSignal): Promise<Outcome<Details>> {
  const endpoint = endpointOf(id);
  if (endpoint !== undefined) return readEndpoint(endpoint, signal);
  const [state, list] = await Promise.all([node.state(`bv_connector/${id}`, { signal }), listBrokerConnectors(signal)]);
  if (!state.ok) return state;
  if (!list.ok) return list;
  const summary = list.value.find((row) => row.id === id), { live, replayed, lastLoss, deadLetters } = state.value;
  if (!summary) return unknownConnector;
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
  send: (command: "pause" | "resume" | "remove" | "cancelReplay", how: AskOptions) => Sent;
  replay: (window: ReplayWindow, how: AskOptions) => Sent;
  /** Undefined selects all dead letters. */
  resolve: (command: "replayDeadLetters" | "discardDeadLetters", event: string | undefined, how: AskOptions) => Sent;
}

export function commandsOf(id: string): Commands {
  const endpoint = endpointOf(id);
  // Both contracts have these commands, with the same fields.
  const entity = (endpoint === undefined ? `bv_connector/${id}` : `bv_webhook/${endpoint}`) as `bv_connector/${string}`;
  return {
    permitted: may(endpoint === undefined ? "bv_connector:manage" : "webhook:manage"),
    send: (command, how) => node.ask(entity, command, {}, how),
    replay: (window, how) => node.ask(entity, "replay", window, how),
    resolve: (command, event, how) => node.ask(entity, command, event === undefined ? {} : { ids: [event] }, how),
  };
}
