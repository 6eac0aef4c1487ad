// The cart as it is shown: what the node has said last, and over that the changes that wait. The former is never stored.
import { computed, effect, signal, untracked } from "@preact/signals";
import { reasonOf } from "../../../../../protocols/web/design/states";
import { toast } from "../../../../../protocols/web/design/toasts";
import type { Browse, Cart, Line, Problem } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import type { Outcome } from "../../../../../protocols/web/shared/use_answer";
import { visible } from "../../../../../protocols/web/shared/use_events";
import { reader } from "../asking";
import { becomeGuest, shopper, unrecognized } from "../shopper";
import { language } from "../words/language";
import { type Change, changes, forget, nextKey, store, watchChanges } from "./changes";

/** After the client has given up on a change, for the time being. */
const againAfterMs = 5000;
const empty: Cart.State = { lines: [], quotes: [], checkingOut: "" };
const trouble = (status: number, code: string): Problem => ({ ok: false, status, code, detail: code });

/** Undefined until the node has told. */
export const told = signal<Cart.State | undefined>(shopper.value || unrecognized ? undefined : empty);
/** Why it has not. */
export const unread = signal<Problem<unknown> | undefined>(unrecognized ? trouble(0, "node_unreachable") : undefined);
/** The change that was refused last. With the status 401 it still waits, for a login. */
export const refused = signal<{ change: Change; why: Problem<unknown> }>();

export const waiting = computed(() => changes.value.filter((one) => !one.owner || one.owner === shopper.value));

// A change has the line's whole quantity, so one that the node has already counted is not shown twice.
export const lines = computed(() => {
  const all = new Map([...(told.value?.lines ?? []), ...waiting.value.map((one) => one.line)].map((line) => [line.sku, line]));
  return [...all.values()].filter((line) => line.quantity > 0).sort((one, other) => one.sku.localeCompare(other.sku));
});

/** What is being ordered does not count any more. */
export const units = computed(() => (told.value?.checkingOut ? 0 : lines.value.reduce((sum, line) => sum + line.quantity, 0)));

let version = 0;

/** Afterwards `told` is at least as new as this call, or `unread` says why not. */
export async function readCart(): Promise<void> {
  if (!shopper.value) return;
  // One's own cart is empty before its first event; by its name it is not found, which a browser logs as an error.
  const answer = await reader().state(version ? `cart/${shopper.value}` : "cart"), gone = !answer.ok && answer.status === 404;
  unread.value = answer.ok || gone ? undefined : answer;
  if (gone) told.value = empty;
  if (!answer.ok || answer.version < version) return;
  version = answer.version;
  told.value = answer.value;
}

/** The cart is named, so the node refuses a change if somebody else has logged in meanwhile. */
async function send({ key, line: { sku, quantity }, adds, language: spoken }: Change): Promise<Outcome<unknown>> {
  const status = shopper.value ? 200 : await becomeGuest();
  if (!shopper.value) return status === 0 || status >= 429 ? trouble(0, "node_unreachable") : trouble(401, "login_required");
  const cart = `cart/${shopper.value}` as const;
  if (adds) return node.ask(cart, "addItem", { sku, quantity: adds, language: spoken }, { key });
  return quantity ? node.ask(cart, "setQuantity", { sku, quantity, language: spoken }, { key }) : node.ask(cart, "removeItem", { sku }, { key });
}

/** No answer about the change itself: it stays first in the queue. */
const passes = (why: Problem<unknown>): boolean => why.status === 0 || why.status >= 429 || why.code === "cart_checking_out";

function refuse(change: Change, why: Problem<unknown>): void {
  refused.value = { change, why };
  if (why.status !== 401 && !document.querySelector("[data-tells-refusals]")) toast(`${change.line.name}: ${reasonOf(why)}`);
}

let sending = false, next: ReturnType<typeof setTimeout> | undefined;

async function sendWaiting(): Promise<void> {
  if (sending || unrecognized) return;
  clearTimeout(next);
  sending = true;
  for (let change; navigator.onLine && (change = waiting.value[0]); ) {
    const answer = await send(change);
    if (!answer.ok && passes(answer)) {
      if (answer.code === "cart_checking_out") await readCart();
      next = setTimeout(() => void sendWaiting(), againAfterMs);
      break;
    }
    if (!answer.ok) refuse(change, answer);
    if (!answer.ok && (answer.status === 401 || String(answer.code) === "not_yours")) break;
    await readCart();
    forget(change);
  }
  sending = false;
}

/** Gives the change's key. */
function enqueue(what: Pick<Change, "line" | "adds">): string {
  const change = { ...what, key: nextKey(), owner: shopper.value, language: language.value };
  refused.value = undefined;
  if (!store(change)) refuse(change, trouble(0, "node_unreachable"));
  void sendWaiting();
  return change.key;
}

export function add({ sku, name, price }: Browse.Article, quantity: number): string {
  const before = lines.value.find((one) => one.sku === sku)?.quantity ?? 0;
  return enqueue({ line: { sku, name, unitPrice: price, quantity: before + quantity }, adds: quantity });
}

/** 0 removes the line. */
export const setQuantity = (line: Line.Line, quantity: number): string => enqueue({ line: { ...line, quantity } });

/** Once, when the page begins. */
export function keepCart(): void {
  const catchUp = () => void (readCart(), sendWaiting());
  effect(() => void (visible.value && untracked(catchUp)));
  addEventListener("online", catchUp);
  watchChanges((answered) => void (answered ? visible.value && readCart() : sendWaiting()));
}
