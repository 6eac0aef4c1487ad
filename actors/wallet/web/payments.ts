// Money that leaves or is fetched. Each payment has its id before it is sent, and is written down under it first. The id is that of
// the intent and the command's key: however often it is sent, from whichever tab and after whichever crash, the node makes one payment.
import { signal } from "@preact/signals";
import type { Problem } from "../../../protocols/web/shared/client";
import type { Money } from "../../../protocols/web/shared/format";
import { node } from "../../../protocols/web/shared/node";
import { me } from "../../../protocols/web/shared/who";

export type Wish =
  | { command: "topUp"; fields: { amount: Money; hosted?: true } }
  | { command: "send"; fields: { amount: Money; to: string; memo: string } }
  | { command: "payBarcode"; fields: { amount: Money; code: string } };

export interface Kept {
  id: string;
  wish: Wish;
  /** The node has said that it has it. */
  accepted?: true;
  /** The node has said that it will not do it. */
  refusal?: Problem<unknown>;
}

const keptMax = 10, storageKey = `bv-payments:${me}`;
/** With these the payment itself was judged. Others, as a login that has ended, say nothing of an earlier attempt. */
const judged = [400, 404, 409, 422];

const stored = (): Kept[] => JSON.parse(localStorage.getItem(storageKey) ?? "[]") as Kept[];

/** Payments of this browser whose end nobody has seen, the newest first. */
export const kept = signal(stored());
addEventListener("storage", () => (kept.value = stored()));

/** By id: this tab is sending it, or why its last attempt came to nothing. */
export const attempts = signal<Readonly<Record<string, "sending" | Problem<unknown> | undefined>>>({});

function change(how: (all: Kept[]) => Kept[]): void {
  const all = how(stored());
  localStorage.setItem(storageKey, JSON.stringify(all));
  kept.value = all;
}

export const note = (id: string, known: Partial<Kept>): void => change((all) => all.map((one) => (one.id === id ? { ...one, ...known } : one)));
export const forget = (id: string): void => change((all) => all.filter((one) => one.id !== id));
export const isUnanswered = (one: Kept): boolean => !one.accepted && !one.refusal;

export function writeDown(wish: Wish): Kept {
  const id = Array.from(crypto.getRandomValues(new Uint32Array(4)), (part) => part.toString(16).padStart(8, "0")).join("");
  change((all) => [{ id, wish }, ...all].slice(0, keptMax));
  return { id, wish };
}

/** Gives the refusal if it is sure that the payment was not made. */
export async function send({ id, wish }: Kept, time: "first" | "again"): Promise<Problem<unknown> | undefined> {
  attempts.value = { ...attempts.value, [id]: "sending" };
  const told = await node.ask(`intent/${id}`, wish.command, wish.fields, { key: id });
  // A day later the node has forgotten the key, but not the payment.
  const accepted = told.ok || told.code === "intent_exists";
  const refusal = !accepted && !told.unsure && (time === "first" || judged.includes(told.status)) ? told : undefined;
  if (accepted) note(id, { accepted });
  if (refusal) note(id, { refusal });
  attempts.value = { ...attempts.value, [id]: accepted ? undefined : told };
  return refusal;
}
