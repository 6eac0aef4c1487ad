import { useEffect, useRef, useState } from "preact/hooks";
import type { Problem } from "../../shared/client";
import { node } from "../../shared/node";
import { status, streamStarts, useUpdates } from "../connection";
import { rememberName } from "../names";
import type { RoomEvent } from "../types";
import { bounded, type Direction, type History, withEvent, withPage, withQuotation } from "./history";

/** Far more than arrive while one page is in flight. */
const recentEventsMax = 1000;

/** Where the list opens. Each new object loads the history again. */
export type Target = { at: "end" } | { at: "unread" | "message"; stamp: string };

export interface LiveHistory {
  history: History | undefined;
  /** The target for which `history` was loaded. */
  loadedFor: Target | undefined;
  problem: Problem<unknown> | undefined;
  reload: () => void;
  extend: (direction: Direction) => void;
}

function positionOf(target: Target): { around?: string; after?: string } {
  if (target.at === "end") return {};
  return target.stamp ? { around: target.stamp } : { after: "0" };
}

/** `following`: whether the user is at the newest message. Only then may new messages push old ones out of the list. */
export function useHistory(room: string, isMember: boolean, target: Target, following: { current: boolean }): LiveHistory {
  const [state, setState] = useState<Partial<Pick<LiveHistory, "history" | "loadedFor" | "problem">>>({});
  const recent = useRef<RoomEvent[]>([]), request = useRef<AbortController>();
  const update = (change: (history: History) => History): void => setState((before) => ({ ...before, history: before.history && change(before.history) }));

  async function load(position: { before?: string; after?: string; around?: string }, combine: (page: History, history?: History) => History, loadedFor?: Target): Promise<void> {
    request.current?.abort();
    const { signal } = (request.current = new AbortController());
    const page = await node.query("ListBvChatMessages", { room, ...position }, { signal }).catch(() => undefined);
    if (!page || signal.aborted) return;
    request.current = undefined;
    if (!page.ok) return setState((before) => ({ ...before, problem: page }));
    for (const { author, authorName } of page.value.items) rememberName(author, authorName);
    setState((before) => ({ history: recent.current.reduce(withEvent, combine(page.value, before.history)), loadedFor: loadedFor ?? before.loadedFor }));
  }

  const reload = (): void => void load(positionOf(target), (page) => page, target);
  useEffect(() => {
    reload();
    return () => request.current?.abort();
  }, [target, isMember, streamStarts.value]);
  useEffect(() => void (status.value === "connected" && state.problem && reload()), [status.value]);

  function extend(direction: Direction): void {
    const edge = state.history?.items.at(direction === "older" ? 0 : -1);
    if (request.current || !edge) return;
    void load({ [direction === "older" ? "before" : "after"]: edge.stamp }, (page, history = page) =>
      // New messages may have pushed the edge out meanwhile; the page would then leave a gap.
      history.items.some(({ id }) => id === edge.id) ? bounded(withPage(history, page, direction), direction) : history);
  }

  useUpdates((received) => {
    if (received.kind !== "event" || received.room !== room) return;
    const { event } = received;
    recent.current = [...recent.current.slice(1 - recentEventsMax), event];
    update((history) => bounded(withEvent(history, event), following.current ? "newer" : "older"));
    if (event.eventType !== "chat.bv_room.posted.v1" || !event.payload.replyTo || state.history?.items.some(({ id }) => id === event.payload.replyTo)) return;
    const { messageId } = event.payload;
    void node.query("GetBvChatMessage", { room, messageId }).then((found) => found.ok && update((history) => withQuotation(history, messageId, found.value.message.replyTo)));
  });

  return { history: state.history, loadedFor: state.loadedFor, problem: state.problem, reload, extend };
}
