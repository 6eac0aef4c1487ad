// What is known of a payment, in words that claim no more.
import { cross, tick } from "../../../protocols/web/design/icon";
import { reasonOf, type Tone } from "../../../protocols/web/design/states";
import type { Intent, Problem } from "../../../protocols/web/shared/client";
import { sentence } from "../../../protocols/web/shared/words";
import { clock, query } from "./ledger/icons";
import type { Kept } from "./payments";

export interface Standing {
  tone: Tone;
  icon: string;
  title: string;
  detail: string;
}

const reasons = new Map(Object.entries({
  insufficient_funds: "There is not enough money in the wallet.",
  recipient_unknown: "There is no wallet of this name.",
  same_account: "That is your own wallet.",
  too_many_transfers: "Too many payments in one minute. Try again shortly.",
  barcode_unknown: "There is no such code.",
  barcode_forged: "The code is invalid or incomplete. Scan or type it again.",
  barcode_used: "The code was for one payment, and somebody has used it.",
  barcode_expired: "The code has expired.",
  barcode_withdrawn: "The code was withdrawn.",
  payment_abandoned: "The payment was not completed in time.",
  above_limit: "The amount exceeds the wallet's per-payment, daily or monthly limit.",
}));

export const inOurWords = (why: Problem<unknown>): Problem<unknown> => ({ ...why, detail: reasons.get(String(why.code)) ?? why.detail });

/** A saga gives a code as its reason, an approver his own words. */
const wordsFor = (reason: string): string => reasons.get(reason) ?? sentence(/^[a-z_]+$/.test(reason) ? reason.replaceAll("_", " ") : reason);

const refused = (why: string): Standing => ({ tone: "bad", icon: cross, title: "Rejected", detail: `${why} No money has moved.` });

export const hasEnded = ({ status }: Intent.State): boolean => status === "paid" || status === "refused";

/** `returned`: the provider has sent the customer back after a payment. */
export function standingOf({ status, purpose, reason, redirectUrl }: Intent.State, returned = false): Standing {
  const topUp = purpose === "topUp";
  if (status === "paid") return { tone: "good", icon: tick, title: topUp ? "Topped up" : purpose === "gift" ? "Sent" : "Paid", detail: "" };
  if (status === "refused") return refused(wordsFor(reason));
  if (status === "awaitingApproval")
    return { tone: "warn", icon: clock, title: "Waiting for approval", detail: "This amount needs approval. The money is on hold until then, for three days at most." };
  if (redirectUrl && !returned) return { tone: "warn", icon: clock, title: "Waiting for payment", detail: "Nothing has been charged yet. An unpaid top-up expires." };
  return { tone: "info", icon: clock, title: "In progress", detail: topUp ? "The payment processor has not confirmed it yet." : "It was accepted, and is not paid yet." };
}

/** Of a payment that could not be read from the node. */
export function standingOfKept({ accepted, refusal }: Kept, sending: boolean): Standing {
  if (refusal) return refused(reasonOf(inOurWords(refusal)));
  if (accepted) return { tone: "info", icon: clock, title: "Accepted", detail: "The outcome is not known yet." };
  if (sending) return { tone: "info", icon: clock, title: "Sending", detail: "No response so far. The wallet keeps trying, and pays only once." };
  return { tone: "warn", icon: query, title: "Outcome unknown", detail: "The payment may still have succeeded. Trying again here is safe: it is paid once at most." };
}
