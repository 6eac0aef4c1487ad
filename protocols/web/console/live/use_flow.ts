// The events that pass, as far as a person can follow. The stream is closed while the page is paused or hidden, and goes on at its cursor.
import { useEffect, useMemo, useState } from "preact/hooks";
import { type FollowOptions, type Following, type Problem, ProblemError } from "../../shared/client";
import { node } from "../../shared/node";
import { type Heard, visible } from "../../shared/use_events";

export const rowsMax = 200, shownPerSecond = 50;
const drawEveryMs = 250, rateOverMs = 3000;

const follow = node.follow as (how: FollowOptions<string, string>) => Promise<Following<Heard>>;

export interface Wanted {
  types: string[];
  entity: string;
  /** In small letters; anywhere in the event. */
  text: string;
}

export interface Passed {
  event: Heard;
  /** Between it and the one before. */
  leftOut: number;
}

export class Flow {
  /** The newest first. */
  rows: Passed[] = [];
  matched = 0;
  leftOut = 0;
  perSecond = 0;
  /** Known once the stream has begun. */
  cursor: string | undefined;
  problem: Problem | undefined;

  /** A burst that fits the page is shown whole. */
  #allowance = rowsMax;
  #skipped = 0;
  #counts: { at: number; matched: number }[] = [];

  take(event: Heard): void {
    this.matched += 1;
    if (this.#allowance < 1) {
      this.leftOut += 1;
      this.#skipped += 1;
      return;
    }
    this.#allowance -= 1;
    this.rows = [{ event, leftOut: this.#skipped }, ...this.rows.slice(0, rowsMax - 1)];
    this.#skipped = 0;
  }

  tick(): void {
    const at = performance.now();
    this.#allowance = Math.min(rowsMax, this.#allowance + (shownPerSecond * drawEveryMs) / 1000);
    this.#counts = [...this.#counts.filter((one) => at - one.at <= rateOverMs), { at, matched: this.matched }];
    const [first] = this.#counts;
    this.perSecond = at > first!.at ? (1000 * (this.matched - first!.matched)) / (at - first!.at) : 0;
  }
}

async function listen(flow: Flow, { types, entity, text }: Wanted, signal: AbortSignal): Promise<void> {
  try {
    flow.problem = undefined;
    const events = await follow({ types, ...(entity && { entity }), after: flow.cursor, signal });
    flow.cursor = events.cursor;
    for await (const event of events) {
      flow.cursor = event.cursor;
      if (!text || JSON.stringify([event.eventType, event.partitionKey, event.traceId, event.payload]).toLowerCase().includes(text)) flow.take(event);
    }
  } catch (fault) {
    if (fault instanceof ProblemError) flow.problem = fault.problem;
    else if (!signal.aborted) throw fault;
  }
}

export function useFlow(wanted: Wanted, paused: boolean): [flow: Flow, again: () => void] {
  const flow = useMemo(() => new Flow(), [JSON.stringify(wanted)]), [, setDrawn] = useState(""), [attempt, setAttempt] = useState(0);
  useEffect(() => {
    if (paused || !visible.value) return undefined;
    const view = new AbortController();
    void listen(flow, wanted, view.signal);
    const timer = setInterval(() => {
      flow.tick();
      setDrawn([flow.matched, flow.perSecond, flow.cursor, flow.problem?.code].join());
    }, drawEveryMs);
    return () => {
      view.abort();
      clearInterval(timer);
    };
  }, [flow, paused, visible.value, attempt]);
  return [flow, () => setAttempt(attempt + 1)];
}
