import type { JSX } from "preact";
import { submitted } from "../../../protocols/web/design/field";
import { Page } from "../../../protocols/web/design/page";
import { Refusal } from "../../../protocols/web/design/states";
import { money } from "../../../protocols/web/shared/format";
import { simulatesPayments } from "../../../protocols/web/shared/who";
import { hasPaymentPage } from "../../shared/web/payment_page";
import { EarlierPayment } from "./confirm";
import type { LiveAccount } from "./ledger/accounts";
import { AmountField, amountOf } from "./ledger/fields";
import { usePaying } from "./use_paying";

export function TopUp({ wallet: { currency, available } }: { wallet: LiveAccount }): JSX.Element {
  const { busy, problem, pay } = usePaying();
  const topUp = submitted((field) => {
    const amount = amountOf(field("amount"), currency);
    if (amount) pay({ command: "topUp", fields: { amount, ...(hasPaymentPage && { hosted: true }) } });
  });
  return (
    <Page title="Top up" about={hasPaymentPage ? "You enter your card on the next page." : simulatesPayments && "A test payment: no card details are asked for."}>
      <form class="card stack" onSubmit={topUp}>
        <AmountField currency={currency} hint={`You have ${money({ minor: available, currency })}.`} />
        {!busy && <EarlierPayment />}
        <Refusal why={problem} />
        <button class="primary" aria-disabled={busy}>Top up</button>
      </form>
    </Page>
  );
}
