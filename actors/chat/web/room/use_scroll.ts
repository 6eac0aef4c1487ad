// Keeps the reader's place in the message list while messages are added and removed at both ends.
import type { RefObject } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { LiveHistory, Target } from "./use_history";

const atEndWithinPx = 40, pageWithinPx = 300;

const messagesIn = (list: HTMLElement): HTMLElement[] => [...list.querySelectorAll<HTMLElement>("[data-stamp]")];
const distanceToEnd = (list: HTMLElement): number => list.scrollHeight - list.scrollTop - list.clientHeight;

/** The stamp of the newest message that the user has scrolled to. */
export const lastVisibleStamp = (list: HTMLElement): string | undefined =>
  messagesIn(list).findLast((message) => message.offsetTop < list.scrollTop + list.clientHeight)?.dataset["stamp"];

function show(list: HTMLElement, target: Target): void {
  const element = target.at === "message" ? messagesIn(list).find((message) => message.dataset["stamp"] === target.stamp) : list.querySelector<HTMLElement>(".first-unread");
  list.scrollTop = element && target.at !== "end" ? element.offsetTop - list.clientHeight / 3 : list.scrollHeight;
  if (target.at === "message") element?.focus({ preventScroll: true });
}

/** Returns the list's scroll handler. The list must be the offset parent of its messages. */
export function useScroll(ref: RefObject<HTMLElement>, { history, loadedFor, problem, extend }: LiveHistory, following: { current: boolean }): () => void {
  const shown = useRef<Target>(), height = useRef(0), before = ref.current;
  const measure = (list: HTMLElement): void => {
    // A scroll event that a change of size has caused says nothing about the user's intention.
    if (list.clientHeight === height.current) following.current = !history?.hasNewer && distanceToEnd(list) < atEndWithinPx;
  };

  // Measured while rendering, which is before the list changes.
  if (before && following.current && before.clientHeight === height.current) following.current = distanceToEnd(before) < atEndWithinPx;
  const anchor = before && messagesIn(before).find((message) => message.offsetTop >= before.scrollTop), anchorTop = anchor?.offsetTop ?? 0, scrollTop = before?.scrollTop ?? 0;

  useLayoutEffect(() => {
    const list = ref.current!;
    if (loadedFor && loadedFor !== shown.current) show(list, (shown.current = loadedFor));
    else if (following.current) list.scrollTop = list.scrollHeight;
    else if (anchor?.isConnected && anchor.offsetTop !== anchorTop) list.scrollTop = scrollTop + anchor.offsetTop - anchorTop;
    height.current = list.clientHeight;
    measure(list);
  });

  useLayoutEffect(() => {
    const list = ref.current!, observer = new ResizeObserver(() => {
      if (following.current) list.scrollTop = list.scrollHeight;
      height.current = list.clientHeight;
    });
    for (const element of [list, list.firstElementChild!]) observer.observe(element);
    return () => observer.disconnect();
  }, []);

  return () => {
    const list = ref.current!;
    measure(list);
    if (problem) return;
    if (history?.hasOlder && list.scrollTop < pageWithinPx) extend("older");
    else if (history?.hasNewer && distanceToEnd(list) < pageWithinPx) extend("newer");
  };
}
