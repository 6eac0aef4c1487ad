// Changes of the cart that the node has not answered yet. They are stored, so they outlive the page, and all tabs see them.
//
// Each is an item of its own, so two tabs never write over each other. Any tab may send any of them: each tab goes in the same order
// and waits for each answer, and the node acts once for a key.
import { signal } from "@preact/signals";
import type { Line } from "../../../../../protocols/web/shared/client";

export interface Change {
  /** Its idempotency key, which begins with its time. */
  key: string;
  /** Whose cart it is for; empty: that of whoever is found to be here. */
  owner: string;
  /** The line as it is then expected to be; with the quantity 0 it goes. */
  line: Line.Line;
  /** If it adds so many to what is there, and does not set a quantity. */
  adds?: number;
  language: string;
}

const prefix = "bv-cart-change:";
/** The node remembers a key for a day at least. Later a change that may have been sent could act twice. */
const keptForMs = 23 * 3_600_000;
const waitingMax = 200;

const timeOf = (key: string): number => parseInt(key, 10);

function stored(): Change[] {
  const all = Object.keys(localStorage).filter((name) => name.startsWith(prefix)).sort();
  const expired = all.filter((name) => Date.now() - timeOf(name.slice(prefix.length)) > keptForMs);
  for (const name of expired) localStorage.removeItem(name);
  return all.flatMap((name) => (JSON.parse(localStorage.getItem(name) ?? "null") as Change | null) ?? []);
}

/** Everybody's, the oldest first. */
export const changes = signal<readonly Change[]>(stored());

/** Behind all that wait, also if the clock has been set back. */
export function nextKey(): string {
  const time = Math.max(Date.now(), timeOf(stored().at(-1)?.key ?? "0") + 1);
  return `${time}-${crypto.getRandomValues(new Uint32Array(2)).join("-")}`;
}

/** False if too many wait. */
export function store(change: Change): boolean {
  if (changes.value.length >= waitingMax) return false;
  localStorage.setItem(prefix + change.key, JSON.stringify(change));
  changes.value = stored();
  return true;
}

export function forget(change: Change): void {
  localStorage.removeItem(prefix + change.key);
  changes.value = stored();
}

/** Hears what other tabs do: that they have stored a change, or have had the answer to one. */
export function watchChanges(hear: (answered: boolean) => void): void {
  addEventListener("storage", ({ key, newValue }) => {
    if (!key?.startsWith(prefix)) return;
    changes.value = stored();
    hear(!newValue);
  });
}
