import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { Link } from "wouter-preact";
import { Icon } from "../../../protocols/web/design/icon";
import type { Intent } from "../../../protocols/web/shared/client";
import { money } from "../../../protocols/web/shared/format";
import { node } from "../../../protocols/web/shared/node";
import { useAnswer } from "../../../protocols/web/shared/use_answer";
import { useEvents } from "../../../protocols/web/shared/use_events";
import { type LiveAccount, nameOf } from "./ledger/accounts";
import { attempts, forget, kept } from "./payments";
import { hasEnded, standingOf, standingOfKept } from "./standing";

/** Each costs a read. */
const heldShownMax = 5;

/** What waits, got no answer, or was refused while nobody looked: this browser's payments, and all for which money is put aside. */
export function OpenPayments({ wallet }: { wallet: LiveAccount }): JSX.Element | null {
  const held = wallet.holds.filter((hold) => hold.bySaga).slice(0, heldShownMax).map((hold) => hold.id);
  const ids = [...new Set([...kept.value.map((one) => one.id), ...held])];
  const intents = useAnswer<Intent.State[]>(async (signal) => {
    const all = await Promise.all(ids.map((id) => node.state(`intent/${id}`, { signal })));
    return { ok: true, value: all.flatMap((told) => (told.ok ? [told.value] : [])) };
  }, [ids, held, kept.value.map((one) => one.accepted)], true);
  const known = intents.value ?? [];

  // The account's events tell of a payment that waits, but its end is written a moment after the last of them.
  const ending = known.find((one) => !hasEnded(one) && !held.includes(one.id));
  useEvents(ending && { entity: `intent/${ending.id}` }, intents.again);
  useEffect(() => known.filter((one) => one.status === "paid").forEach((one) => forget(one.id)), [intents.value]);

  const rows = ids.flatMap((id) => {
    const intent = known.find((one) => one.id === id), own = kept.value.find((one) => one.id === id);
    if (intent) return intent.status === "paid" ? [] : [{ id, name: intent.purpose === "topUp" ? "Top-up" : nameOf(intent.to), amount: intent.amount, ...standingOf(intent) }];
    if (!own) return [];
    const { command, fields } = own.wish, name = command === "send" ? fields.to : command === "topUp" ? "Top-up" : "A code";
    return [{ id, name, amount: fields.amount, ...standingOfKept(own, attempts.value[id] === "sending") }];
  });
  if (!rows.length) return null;
  return (
    <section class="card stack" aria-labelledby="open-payments">
      <h2 id="open-payments">Open payments</h2>
      <ul class="plain ledger-lines">
        {rows.map(({ id, name, amount, tone, icon, title }) => (
          <li key={id} class={tone}>
            <span class="disc"><Icon of={icon} /></span>
            <div><b>{name}</b><p class="small"><Link href={`/wallet/payments/${id}`}>{title}</Link></p></div>
            <b class="number">{money(amount)}</b>
          </li>
        ))}
      </ul>
    </section>
  );
}
