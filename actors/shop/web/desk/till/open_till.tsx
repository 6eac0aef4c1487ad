import type { JSX } from "preact";
import { Field, submitted } from "../../../../../protocols/web/design/field";
import { Refusal } from "../../../../../protocols/web/design/states";
import { node } from "../../../../../protocols/web/shared/node";
import { useAct } from "../../../../../protocols/web/shared/use_answer";
import { CurrencyField } from "../../../../wallet/web/ledger/fields";

/**
 * The node lists nobody's accounts, but makes an account's id from its owner and the command's key. With a key that follows from
 * name and currency (FNV-1a), each device of a merchant finds the same account.
 */
function keyOf(name: string, currency: string): string {
  const hash = new TextEncoder().encode(name).reduce((before, byte) => Math.imul(before ^ byte, 0x01000193) >>> 0, 0x811c9dc5);
  return `till-${currency}-${hash}`;
}

export function OpenTill({ onOpened }: { onOpened: (account: string) => void }): JSX.Element {
  const { busy, problem, run } = useAct();
  const open = submitted(async (field) => {
    const name = field("name"), currency = field("currency");
    const opened = await run(() => node.ask("account", "openMerchant", { name, currency }, { key: keyOf(name, currency) }));
    if (opened) onOpened(opened.id);
  });
  return (
    <form class="card stack till-opening" onSubmit={open}>
      <h2>Take payments from wallets</h2>
      <p class="muted">The till shows a code, your customer scans it, and the money is on your account a moment later.</p>
      <Field label="Name of your business" hint="The same name and currency open the same account, on any device.">
        <input name="name" required maxLength={100} pattern=".*\S.*" autocomplete="organization" />
      </Field>
      <CurrencyField hint="Wallets in this currency can pay here." />
      <Refusal why={problem} />
      <button class="primary" aria-disabled={busy}>Open the till</button>
    </form>
  );
}
