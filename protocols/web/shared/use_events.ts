import { signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import type { Envelope, FollowOptions, Following } from "./client";
import { node } from "./node";

/** After the node has refused the stream, or could not be reached at all. */
const pauseMs = 3000;

/** Whether anybody looks at the page. */
export const visible = signal(!document.hidden);
document.addEventListener("visibilitychange", () => (visible.value = !document.hidden));

export type Heard = Envelope<string, unknown>;
export type Wanted = Pick<FollowOptions<string, string>, "types" | "entity">;
const follow = node.follow as (how: FollowOptions<string, string>) => Promise<Following<Heard>>;

/**
 * Hears events while the view is there and the page is looked at; `wanted` may be undefined for none. Each time that the stream
 * begins, `hear` is called without an event: what was asked before may be old, so `useEvents(…, answer.again)` misses nothing.
 * With `onGap`, a constant `wanted` resumes from its cursor instead, and `onGap` is called if the node rejects that cursor.
 */
export function useEvents(wanted: Wanted | undefined, hear: (event?: Heard) => void, onGap?: () => void): void {
  const latest = useRef(hear), stream = useRef<Following<Heard>>(), cursorRejected = useRef(false);
  latest.current = hear;
  useEffect(() => {
    // A page that opens hidden connects once, to get a cursor.
    if (!wanted || (!visible.value && (!onGap || stream.current))) return undefined;
    const view = new AbortController();
    let next: ReturnType<typeof setTimeout> | undefined;
    const listen = async (): Promise<void> => {
      try {
        const events = await follow({ ...wanted, after: stream.current?.cursor, signal: view.signal });
        if (onGap) stream.current = events;
        if (cursorRejected.current) onGap?.();
        cursorRejected.current = false;
        if (!visible.peek()) return events.close();
        latest.current();
        for await (const event of events) latest.current(event);
      } catch (fault) {
        const status = (fault as { problem?: { status: number } }).problem?.status;
        if (status === undefined && !view.signal.aborted) throw fault;
        if (stream.current && status && status >= 400 && status < 500 && ![401, 403, 408, 429].includes(status)) {
          stream.current = undefined;
          cursorRejected.current = true;
        }
        if (!view.signal.aborted && status !== 401 && status !== 403) next = setTimeout(() => void listen(), pauseMs);
      }
    };
    void listen();
    return () => {
      view.abort();
      clearTimeout(next);
    };
  }, [JSON.stringify(wanted), visible.value]);
}
