// The home feed as far as it has been read. It outlives the view, so that the user returns from a post to the same place.
import { signal } from "@preact/signals";
import type { Problem } from "../../../../protocols/web/shared/client";
import { me } from "../../../../protocols/web/shared/who";
import { type Entry, keyOf, type Post, type PostRef, type Sale } from "../types";
import { fetchHome, type HomePage, type Order } from "./query";

const entriesMax = 1000;
export const waitingMax = 100;
/** Filters can leave a page empty before the end. */
const emptyPagesMax = 10;

export interface Timeline extends Omit<HomePage, "hasNewer"> {
  /** New posts, newest first. They are shown when the user asks, so that the page does not move. */
  waiting: Entry[];
  /** More new posts exist than `waiting` holds, or the top of `entries` was dropped. */
  hasGap: boolean;
}

const orderKey = `bv-feed-order/${me}`;
export const order = signal<Order>(localStorage.getItem(orderKey) === "RANKED" ? "RANKED" : "CHRONOLOGICAL");
export const timeline = signal<Timeline>();
export const problem = signal<Problem<unknown>>();
/** Of the window, while the timeline was last shown. */
export const scroll = { top: 0 };

/** Increases when the timeline is replaced. Responses for an earlier one are dropped. */
let generation = 0;
let loadingOlder = false, newerCheck = Promise.resolve(true);

export const entryKey = ({ post, sale }: Entry): string => (post ? keyOf(post) : `sale:${sale?.saleId}`);
const without = (entries: Entry[], known: Entry[]): Entry[] => {
  const keys = new Set(known.map(entryKey));
  return entries.filter((entry) => !keys.has(entryKey(entry)));
};

function update(change: (current: Timeline) => Partial<Timeline>): void {
  const current = timeline.peek();
  if (current) timeline.value = { ...current, ...change(current) };
}

/** Undefined if the request failed, or the timeline was replaced meanwhile. */
async function fetchPage(cursor: string | undefined, reportsProblem = true): Promise<HomePage | undefined> {
  const requested = generation, page = await fetchHome(order.peek(), cursor);
  if (requested !== generation) return undefined;
  if (reportsProblem) problem.value = page.ok ? undefined : page;
  return page.ok ? page.value : undefined;
}

/** After a change of follows or filters. The home page then loads it again. */
export function forgetTimeline(): void {
  generation++;
  scroll.top = 0;
  timeline.value = problem.value = undefined;
}

/** From the top, or from `cursor`. */
export async function loadTimeline(cursor?: string): Promise<void> {
  const offersResume = !timeline.peek();
  generation++;
  const page = await fetchPage(cursor);
  if (!page) return;
  generation++;
  timeline.value = { ...page, resumeCursor: offersResume ? page.resumeCursor : undefined, waiting: [], hasGap: false };
  if (!page.entries.length) await loadOlder();
}

export function setOrder(chosen: Order): void {
  localStorage.setItem(orderKey, (order.value = chosen));
  forgetTimeline();
  void loadTimeline();
}

export async function loadOlder(): Promise<void> {
  if (loadingOlder) return;
  loadingOlder = true;
  for (let pages = 0, cursor; pages < emptyPagesMax && (cursor = timeline.peek()?.olderCursor); ++pages) {
    const page = await fetchPage(cursor);
    if (!page) break;
    update(({ entries, hasGap }) => {
      const all = [...entries, ...without(page.entries, entries)];
      return { entries: all.slice(-entriesMax), hasGap: hasGap || all.length > entriesMax, olderCursor: page.olderCursor, ticker: page.ticker };
    });
    if (page.entries.length) break;
  }
  loadingOlder = false;
}

async function fetchNewer(): Promise<boolean> {
  for (let pages = 0, current; (current = timeline.peek()); ++pages) {
    const page = await fetchPage(current.newerCursor, false);
    if (!page) return false;
    const full = current.waiting.length >= waitingMax || pages >= emptyPagesMax;
    update(({ entries, waiting, hasGap }) => (full
      ? { ticker: page.ticker, hasGap: hasGap || page.hasNewer || page.entries.length > 0 }
      : { ticker: page.ticker, newerCursor: page.newerCursor, waiting: [...without(page.entries, [...waiting, ...entries]), ...waiting] }));
    if (full || !page.hasNewer) break;
  }
  return true;
}

/** Collects new posts in `waiting`, and refreshes the ticker. Checks run one after another. False if it failed. */
export const checkNewer = (): Promise<boolean> => (newerCheck = newerCheck.then(fetchNewer));

export async function showWaiting(): Promise<void> {
  const current = timeline.peek();
  // Dropping the oldest entries instead would leave a gap before `olderCursor`.
  if (current && (current.hasGap || current.entries.length + current.waiting.length > entriesMax)) return loadTimeline();
  update(({ entries, waiting }) => ({ entries: [...waiting, ...entries], waiting: [] }));
}

export async function showOwnPost(post: PostRef): Promise<void> {
  await checkNewer();
  const current = timeline.peek();
  if (current?.hasGap || current?.waiting.some((entry) => entryKey(entry) === keyOf(post))) await showWaiting();
}

export function hidePosts(matches: (post: Post) => boolean): void {
  const kept = (entries: Entry[]): Entry[] => entries.filter(({ post }) => !post || !matches(post));
  update(({ entries, waiting }) => ({ entries: kept(entries), waiting: kept(waiting) }));
}

export const dismissResume = (): void => update(() => ({ resumeCursor: undefined }));
export const setUnitsLeft = (saleId: string, left: number): void =>
  update(({ ticker }) => ({ ticker: ticker.map((sale): Sale => (sale.saleId === saleId ? { ...sale, left } : sale)) }));
