import type { JSX } from "preact";
import { Link, useLocation } from "wouter-preact";
import { Field, submitted } from "../../../protocols/web/design/field";
import { Page } from "../../../protocols/web/design/page";
import { Refusal } from "../../../protocols/web/design/states";
import { node } from "../../../protocols/web/shared/node";
import { useAct } from "../../../protocols/web/shared/use_answer";
import type { LiveAccount } from "./ledger/accounts";
import { AmountField, amountOf, memoSizeMax } from "./ledger/fields";
import { ShownCode } from "./ledger/shown_code";

/** Long enough to send its digits to somebody who is not there. */
const payableForSeconds = 7 * 24 * 3600;

export function Ask({ wallet: { id, currency } }: { wallet: LiveAccount }): JSX.Element {
  const { busy, problem, run } = useAct(), [, go] = useLocation();
  const make = submitted(async (field) => {
    const amount = amountOf(field("amount"), currency);
    const made = await run(() => node.ask("barcode", "create", { account: id, amount, memo: field("memo"), once: true, seconds: payableForSeconds }));
    if (made) go(`/wallet/ask/${made.id}`);
  });
  return (
    <Page title="Ask for money">
      <div class="stack">
        <form class="card stack" onSubmit={make}>
          <AmountField currency={currency} hint="Leave it empty to let the payer choose the amount." optional />
          <Field label="What for (optional)"><input name="memo" maxLength={memoSizeMax} autocomplete="off" /></Field>
          <Refusal why={problem} />
          <button class="primary" aria-disabled={busy}>Show a code</button>
        </form>
        <p class="card"><span class="muted">Or have it sent to your wallet's name:</span> <b class="name">{id}</b></p>
      </div>
    </Page>
  );
}

export const Asked = ({ wallet, number }: { wallet: LiveAccount; number: string }): JSX.Element => (
  <Page title="Your code" about="Let them scan it, or send them its digits.">
    <ShownCode key={number} number={number} account={wallet}>{() => <Link class="button primary" href="/wallet">Back to the wallet</Link>}</ShownCode>
  </Page>
);
