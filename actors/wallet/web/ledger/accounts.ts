// An account as it stands, and what to call the accounts of others.
import { signal } from "@preact/signals";
import type { Account } from "../../../../protocols/web/shared/client";
import { node } from "../../../../protocols/web/shared/node";
import { type Answer, useAnswer } from "../../../../protocols/web/shared/use_answer";
import { useEvents } from "../../../../protocols/web/shared/use_events";
import { may } from "../../../../protocols/web/shared/who";

/** Whatever depends on the account is asked for again when `version` changes: so one stream serves a whole page. */
export type LiveAccount = Account.State & { version: number };

export function useAccount(id: string, follows = true): Answer<LiveAccount> {
  const account = useAnswer<LiveAccount>(async (signal) => {
    const told = await node.state(`account/${id}`, { signal });
    return told.ok ? { ok: true, value: { ...told.value, version: told.version } } : told;
  }, [id]);
  useEvents(follows ? { entity: `account/${id}` } : undefined, account.again);
  return account;
}

export const isOutside = (id: string): boolean => /^outside-[A-Z]{3}~*$/.test(id);
export const isMerchants = (id: string): boolean => /^m-[0-9a-f]{32}$/.test(id);

const namesMax = 200;
const names = signal<Readonly<Record<string, string>>>({}), askedFor = new Set<string>();

/** The node tells a merchant's name only to those who may read its account. */
async function learnName(id: string): Promise<void> {
  if (!may("wallet:read:any") || askedFor.has(id) || askedFor.size >= namesMax) return;
  askedFor.add(id);
  const told = await node.state(`account/${id}`);
  if (told.ok) names.value = { ...names.value, [id]: told.value.name };
}

/** A view that calls this is drawn again when a better name is known. */
export function nameOf(id: string): string {
  if (isOutside(id)) return "Card or bank";
  if (/^fees-[A-Z]{3}~*$/.test(id)) return "Fees";
  if (/^shop-[A-Z]{3}~*$/.test(id)) return "The shop";
  if (!isMerchants(id)) return id;
  void learnName(id);
  return names.value[id] ?? `Merchant ${id.slice(2, 8)}`;
}
