// Which sagas a filter means.
import type { SagaList } from "../../shared/client";
import { node } from "../../shared/node";
import type { Outcome } from "../../shared/use_answer";
import { isOpen, type Retries, type Retry } from "./retries";

const pageMax = 100;
/** Of one status: so many are listed, or acted on at a time. */
export const sagasMax = 1000;

export const states = ["running", "retrying", "compensating", "parked", "completed", "compensated", "cancelled", "discarded"] as const;
export type State = (typeof states)[number];

export interface Filter {
  state: State | undefined;
  definition: string;
  /** NAME=VALUE, or empty. */
  attribute?: string;
  /** As `errorOf` words it. */
  error: string;
}

export type Row = SagaList.SagaRow & { retry?: Retry | undefined };

export interface Listed {
  rows: Row[];
  /** There are older ones. */
  more: boolean;
}

export const statusesOf = (state: State | undefined) => (state === "retrying" ? (["running", "compensating"] as const) : [state]);

/** The newest `depth` of each status that the filter may mean. */
export async function listSagas({ state, definition, attribute }: Omit<Filter, "error">, depth: number, signal: AbortSignal): Promise<Outcome<Listed>> {
  const found = new Map<string, Row>();
  let more = false;
  for (const status of statusesOf(state)) {
    let cursor: string | undefined, left = depth;
    // Pages of a rare definition may be empty, so they are counted too.
    for (let pages = sagasMax / pageMax; pages > 0 && left > 0; pages -= 1) {
      const filter = { status, definition: definition || undefined, attribute: attribute ? [attribute] : undefined };
      const page = await node.query("ListSagas", { ...filter, limit: Math.min(left, pageMax), cursor }, { signal });
      if (!page.ok) return page;
      for (const one of page.value.items) found.set(one.id, one);
      left -= page.value.items.length;
      if (!(cursor = page.value.nextCursor)) break;
    }
    more ||= Boolean(cursor);
  }
  return { ok: true, value: { rows: [...found.values()].sort((a, b) => (b.startedAt ?? "").localeCompare(a.startedAt ?? "")), more } };
}

export const stateOf = (saga: Pick<Row, "status" | "retry">): State => (saga.retry ? "retrying" : (saga.status as State));

/** The latest one, without the saga's own id: the same error of two sagas is the same text. Empty if there is none. */
export function errorOf(row: Row): string {
  const { code, message } = row.retry?.fault ?? row;
  if (!code) return "";
  const [whole, about] = [row.id, row.id.slice(row.definition.length + 1)].map((id) => id.replace(/\W/g, "\\$&"));
  return `${code}: ${message.replace(new RegExp(`(?<![\\w-])(${whole}|${about})(?![\\w-])`, "g"), "…")}`;
}

export const openIds = (rows: readonly Row[]): string[] => rows.filter(isOpen).map((one) => one.id);

export function matching(rows: readonly Row[], { state, error }: Filter, retries: Retries): Row[] {
  return rows.map((one) => ({ ...one, retry: isOpen(one) ? retries.of(one.id) : undefined }))
    .filter((one) => (!state || stateOf(one) === state) && (!error || errorOf(one) === error));
}

/** The largest group first; within one the rows keep their order. */
export function grouped(rows: readonly Row[], keyOf: (row: Row) => string): [key: string, rows: Row[]][] {
  const groups = new Map<string, Row[]>();
  for (const one of rows) {
    const key = keyOf(one);
    if (key && !groups.get(key)?.push(one)) groups.set(key, [one]);
  }
  return [...groups].sort((a, b) => b[1].length - a[1].length);
}
