import type { Aggregates } from "../../../../protocols/web/shared/client";
import { throttled, throttledQueue } from "../../../../protocols/web/shared/throttle";
import { useEvents } from "../../../../protocols/web/shared/use_events";
import { noteDeleted, refresh } from "../posts/versions";
import { keyOf, type PostRef } from "../types";
import { hasShop } from "./sales";
import { checkNewer, entryKey, loadTimeline, setUnitsLeft, timeline } from "./timeline";

/** docs/apps/feed.md adds up the request rates. */
const checkIntervalMs = 4000, editIntervalMs = 4000, burst = 5, retryDelayMs = 5000;

const postTypes = [
  "feed.bv_author.posted.v1", "feed.bv_author.edited.v1", "feed.bv_author.deleted.v1",
] satisfies (keyof Aggregates["bv_author"]["events"])[];
const saleTypes = [
  "ecommerce.sale_ticker.started.v1", "ecommerce.sale_ticker.counted.v1", "ecommerce.sale_ticker.ended.v1",
] satisfies (keyof Aggregates["sale_ticker"]["events"])[];
const types = hasShop ? [...postTypes, ...saleTypes] : postTypes;

let retry: ReturnType<typeof setTimeout> | undefined;

export const checkSoon: () => void = throttled(async () => {
  if (await checkNewer()) return;
  clearTimeout(retry);
  retry = setTimeout(checkSoon, retryDelayMs);
}, checkIntervalMs, burst);

function listedPost(key: string): PostRef | undefined {
  const { entries = [], waiting = [] } = timeline.peek() ?? {};
  return [...entries, ...waiting].find((entry) => entryKey(entry) === key)?.post;
}

const refreshSoon = throttledQueue((key) => {
  const post = listedPost(key);
  if (post) void refresh(post);
}, editIntervalMs, burst);

/** Server-sent events name the posts of followed authors. They carry no text: the query applies the user's filters. */
export function useLiveUpdates(): void {
  useEvents({ types }, (event) => {
    const post = event?.payload as PostRef;
    switch (event?.eventType) {
      case "feed.bv_author.edited.v1": return void (listedPost(keyOf(post)) && refreshSoon(keyOf(post)));
      case "feed.bv_author.deleted.v1": return noteDeleted(post);
      case "ecommerce.sale_ticker.counted.v1": {
        // A sale that was sold out returns to the ticker when a claim expires.
        const saleId = event.partitionKey.replace("sale_ticker/", ""), listed = timeline.peek()?.ticker.some((sale) => sale.saleId === saleId);
        return listed ? setUnitsLeft(saleId, (event.payload as { sale: { left: number } }).sale.left) : checkSoon();
      }
      default: return checkSoon();
    }
  }, () => void (timeline.peek() && loadTimeline()));
}
