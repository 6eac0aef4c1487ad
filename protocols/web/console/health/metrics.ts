// /metrics, as docs/operating/monitoring.md lists them.
import type { Problem } from "../../shared/client";
import { request } from "../../shared/node";
import type { Outcome } from "../../shared/use_answer";

const patienceMs = 10_000;

export class Metrics {
  readonly at = performance.now();
  readonly #values = new Map<string, Map<string, number>>();

  constructor(readonly text: string) {
    for (const [, name = "", label = "", value] of text.matchAll(/^(\w+)(?:\{\w+="([^"]*)".*\})? (\S+)$/gm))
      this.#values.set(name, (this.#values.get(name) ?? new Map<string, number>()).set(label, Number(value)));
  }

  /** By the value of its first label. */
  each(name: string): [label: string, value: number][] {
    return [...(this.#values.get(name) ?? [])];
  }

  /** Without `label`: the sum of all. */
  of(name: string, label?: string): number {
    return label === undefined ? this.each(name).reduce((sum, [, value]) => sum + value, 0) : (this.#values.get(name)?.get(label) ?? 0);
  }

  /** The labels for which it is so. */
  where(name: string, isSo: (value: number) => boolean): string[] {
    return this.each(name).filter(([, value]) => isSo(value)).map(([label]) => label);
  }
}

export async function readMetrics(signal: AbortSignal): Promise<Outcome<Metrics>> {
  try {
    const answer = await request("/metrics", { signal: AbortSignal.any([signal, AbortSignal.timeout(patienceMs)]) });
    return answer.ok ? { ok: true, value: new Metrics(await answer.text()) } : { ok: false, ...((await answer.json()) as Omit<Problem, "ok">) };
  } catch (fault) {
    signal.throwIfAborted();
    return { ok: false, code: "node_unreachable", status: 0, detail: String(fault) };
  }
}

/** What has happened between two readings; all but the last are per second. */
export interface Rates {
  commands: number;
  /** By the rules of their entities. */
  rejected: number;
  /** For lack of room or time. */
  turnedAway: number;
  failedAttempts: number;
  /** The end of the histogram's bucket; 0 without commands. */
  p99Ms: number;
}

export function ratesBetween(before: Metrics, after: Metrics): Rates {
  const grown = (name: string, label?: string) => after.of(name, label) - before.of(name, label);
  const rate = (name: string, label?: string) => (1000 * grown(name, label)) / (after.at - before.at);
  const timed = grown("bv_command_seconds_count"), bounds = after.each("bv_command_seconds_bucket").map(([bound]) => bound).filter((bound) => bound !== "+Inf");
  const p99 = bounds.find((bound) => grown("bv_command_seconds_bucket", bound) >= 0.99 * timed) ?? bounds.at(-1);
  return {
    commands: rate("bv_commands_total"),
    rejected: rate("bv_commands_total", "rejected"),
    turnedAway: rate("bv_commands_total", "overloaded") + rate("bv_commands_total", "timed_out"),
    failedAttempts: rate("bv_saga_failed_attempts_total"),
    p99Ms: timed > 0 ? 1000 * Number(p99) : 0,
  };
}
