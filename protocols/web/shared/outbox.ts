// A queue of texts to send, stored in localStorage per application and user.
//
// Items are sent one at a time, oldest first. An item's ID is also its idempotency key, so neither a retry nor a second
// tab that sends the same queue has a second effect. A rejected item stays, with its reason, and does not block later ones.
import { type ReadonlySignal, signal } from "@preact/signals";
import { reasonOf } from "../design/states";
import { failureOf, parseQueued, type Queued } from "./queued";
import type { Outcome } from "./use_answer";
import { me } from "./who";

export interface Outbox<Content> {
  items: ReadonlySignal<readonly Queued<Content>[]>;
  /** Returns the reason if the item could not be stored. */
  add: (content: Content) => string | undefined;
  retry: (item: Queued<Content>) => void;
  discard: (item: Queued<Content>) => void;
  /** Sends now instead of after the retry delay. */
  flush: () => void;
}

const itemsMax = 100, retryDelayMs = 3000;

const newId = (): string => Array.from(crypto.getRandomValues(new Uint8Array(12)), (byte) => byte.toString(16).padStart(2, "0")).join("");

export function openOutbox<Content extends { text: string }>(application: string, send: (item: Queued<Content>) => Promise<Outcome<unknown>>): Outbox<Content> {
  const prefix = `bv-outbox/${application}/${me}/`;
  const read = (): Queued<Content>[] => Object.keys(localStorage).filter((key) => key.startsWith(prefix))
    .flatMap((key) => parseQueued<Content>(localStorage.getItem(key)) ?? [])
    .sort((first, second) => first.order - second.order);
  const items = signal(read());
  let sending = false, timer: ReturnType<typeof setTimeout> | undefined;

  /** False if the browser's storage is full. */
  function store(item: Queued<Content>): boolean {
    try {
      localStorage.setItem(prefix + item.id, JSON.stringify(item));
    } catch {
      return false;
    }
    items.value = read();
    return true;
  }

  function discard(item: Queued<Content>): void {
    localStorage.removeItem(prefix + item.id);
    items.value = read();
  }

  /** False if the item is still waiting. */
  function settle(item: Queued<Content>, outcome: Outcome<unknown>): boolean {
    if (outcome.ok || localStorage.getItem(prefix + item.id) === null) discard(item);
    else return failureOf(outcome.status) !== "temporary" && store({ ...item, rejection: reasonOf(outcome), unsure: item.unsure || failureOf(outcome.status) === "unsure" });
    return true;
  }

  async function flush(): Promise<void> {
    if (sending) return;
    sending = true;
    clearTimeout(timer);
    timer = undefined;
    for (let item; (item = items.peek().find((queued) => !queued.rejection)); ) {
      const outcome = await send(item);
      if (settle(item, outcome)) continue;
      timer = setTimeout(() => void flush(), ((!outcome.ok && outcome.retryAfterMs) || 0) + retryDelayMs * Math.random() + retryDelayMs / 2);
      break;
    }
    sending = false;
  }

  function add(content: Content): string | undefined {
    const queued = read();
    if (queued.length >= itemsMax) return `${itemsMax} items are waiting to be sent. Wait for a connection, or discard some.`;
    if (!store({ id: newId(), order: (queued.at(-1)?.order ?? 0) + 1, content })) return "The browser's storage is full. Wait for a connection, or discard unsent items.";
    void flush();
    return undefined;
  }

  addEventListener("online", () => void flush());
  addEventListener("storage", ({ key }) => {
    if (key !== null && !key.startsWith(prefix)) return;
    items.value = read();
    // The tab that added an item sends it, unless it is closed first. A running timer may be the node's Retry-After.
    if (!sending) timer ??= setTimeout(() => void flush(), retryDelayMs);
  });
  return { items, add, discard, flush: () => void flush(), retry: (item) => void (store({ ...item, rejection: undefined }) && flush()) };
}
