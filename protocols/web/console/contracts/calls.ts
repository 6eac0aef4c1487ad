// Requests for which the typed client has no word, because they are about types that were not known when it was written.
import { parseExactly, type Problem } from "../../shared/client";
import { request } from "../../shared/node";

export interface Call {
  /** GET if it is left out. */
  method?: string;
  path: string;
  /** JSON. */
  body?: string;
}

export type Called<Value> = { ok: true; value: Value; headers: Headers } | Problem;

const patienceMs = 30_000;

/** One attempt. Whole numbers that a `number` can't hold are bigints. `key`: of a command, its idempotency key. */
export async function call<Value>(asked: Call, { signal, key }: { signal?: AbortSignal; key?: string } = {}): Promise<Called<Value>> {
  const headers = { ...(asked.body !== undefined && { "Content-Type": "application/json" }), ...(key && { "Idempotency-Key": key }) };
  const limits = [AbortSignal.timeout(patienceMs), ...(signal ? [signal] : [])];
  try {
    const answer = await request(asked.path, { method: asked.method ?? "GET", headers, body: asked.body ?? null, signal: AbortSignal.any(limits) });
    const text = await answer.text();
    if (answer.ok) return { ok: true, value: parseExactly(text) as Value, headers: answer.headers };
    if (answer.headers.get("Content-Type") === "application/problem+json") return { ok: false, ...(JSON.parse(text) as Omit<Problem, "ok">) };
    return { ok: false, code: "bad_answer", status: answer.status, detail: `HTTP ${answer.status} from something other than the node` };
  } catch (fault) {
    signal?.throwIfAborted();
    return { ok: false, code: "node_unreachable", status: 0, detail: String(fault), unsure: key !== undefined };
  }
}

/** `?a=1&b=2` of those that have a value; empty if none has. */
export function queryOf(fields: Record<string, string | number | undefined>): string {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined && value !== "");
  return given.map(([name, value], place) => `${place ? "&" : "?"}${name}=${encodeURIComponent(String(value))}`).join("");
}
