// Keeps answers current. A hidden page sends no requests.
import { useEffect, useRef } from "preact/hooks";
import { pollMs, usePaced } from "./pace";
import type { Answer } from "../shared/use_answer";
import { useEvents, visible, type Wanted } from "../shared/use_events";

export { pollMs };

/** For telemetry, which has too many events to follow. Stops after a rejected credential. */
export function usePolling(answer: Answer<unknown>, everyMs: number): void {
  const paused = useRef(false), wanted = visible.value && answer.problem?.status !== 401 && answer.problem?.status !== 403;
  useEffect(() => {
    if (wanted && paused.current) answer.again();
    paused.current = !wanted;
    const timer = wanted ? setInterval(() => visible.peek() && answer.again(), everyMs) : undefined;
    return () => clearInterval(timer);
  }, [wanted, everyMs]);
}

/** Reads the answer again after these events, at a limited rate. */
export const useChanges = (answer: Answer<unknown>, wanted: Wanted | undefined): void => useEvents(wanted, usePaced(answer.again));
