import { useEffect, useRef } from "preact/hooks";
import { useEvents, type Wanted } from "../../../../../protocols/web/shared/use_events";

/** Half of what a node grants a person as delivered; the rest is for what he clicks. */
const msPerRead = 60_000 / 50, readsAtOnceMax = 30;
/** The events of one checkout come within so long. */
const gatherMs = 40;

/** When the reads that were made so far are paid off. */
let paidAt = 0;

/** Calls `again`, which costs so many `reads`, after events: at once in a quiet shop, and in a busy one as often as the rate limit bears. */
export function useLive(wanted: Wanted | undefined, reads: number, again: () => void): void {
  const waiting = useRef<ReturnType<typeof setTimeout>>();
  useEffect(() => () => clearTimeout(waiting.current), []);
  useEvents(wanted, (event) => {
    if (!event) return again();
    waiting.current ??= setTimeout(() => {
      waiting.current = undefined;
      paidAt = Math.max(paidAt, performance.now()) + reads * msPerRead;
      again();
    }, Math.max(gatherMs, paidAt - performance.now() - readsAtOnceMax * msPerRead));
  });
}
