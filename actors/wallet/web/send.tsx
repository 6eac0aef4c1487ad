import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Dialog } from "../../../protocols/web/design/dialog";
import { Field, submitted } from "../../../protocols/web/design/field";
import { Page } from "../../../protocols/web/design/page";
import { type Money, money } from "../../../protocols/web/shared/format";
import { Confirm } from "./confirm";
import type { LiveAccount } from "./ledger/accounts";
import { AmountField, amountOf, memoSizeMax } from "./ledger/fields";

export function Send({ wallet }: { wallet: LiveAccount }): JSX.Element {
  const [fields, setFields] = useState<{ to: string; amount: Money; memo: string }>(), { currency } = wallet;
  const review = submitted((field) => {
    const amount = amountOf(field("amount"), currency);
    if (amount) setFields({ to: field("to"), amount, memo: field("memo") });
  });
  return (
    <Page title="Send money">
      <form class="card stack" onSubmit={review}>
        <Field label="To" hint="The name of their wallet. They find it under “Ask”.">
          <input name="to" required maxLength={128} pattern=".*\S.*" autocapitalize="off" autocomplete="off" spellcheck={false} />
        </Field>
        <AmountField currency={currency} hint={`You have ${money({ minor: wallet.available, currency })}.`} />
        <Field label="What for (optional)"><input name="memo" maxLength={memoSizeMax} autocomplete="off" /></Field>
        <button class="primary">Continue</button>
      </form>
      {fields && (
        <Dialog title="Send this?" onClose={() => setFields(undefined)}>
          <Confirm wallet={wallet} wish={{ command: "send", fields }} verb="Send" facts={{ To: fields.to, For: fields.memo }} />
        </Dialog>
      )}
    </Page>
  );
}
