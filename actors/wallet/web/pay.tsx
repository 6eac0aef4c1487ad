import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Dialog } from "../../../protocols/web/design/dialog";
import { Field, submitted } from "../../../protocols/web/design/field";
import { Page } from "../../../protocols/web/design/page";
import { Loaded } from "../../../protocols/web/design/states";
import type { Money } from "../../../protocols/web/shared/format";
import { node } from "../../../protocols/web/shared/node";
import { type Outcome, useAnswer } from "../../../protocols/web/shared/use_answer";
import { may } from "../../../protocols/web/shared/who";
import { Confirm } from "./confirm";
import { type LiveAccount, nameOf } from "./ledger/accounts";
import { Camera } from "./ledger/camera";
import { beginningOf, type Code, readCode } from "./ledger/codes";
import { AmountField, amountOf } from "./ledger/fields";
import { inOurWords } from "./standing";

interface Demand {
  amount?: Money | undefined;
  account?: string;
  memo?: string;
}

/** The node tells whose a code is only to those who may read everybody's. Others have what its text says. */
async function demandOf({ number, amount }: Code, signal: AbortSignal): Promise<Outcome<Demand>> {
  if (!may("barcode:read:any")) return { ok: true, value: { amount } };
  const told = await node.state(`barcode/${number}`, { signal });
  if (!told.ok) return told.status === 404 ? inOurWords({ ...told, code: "barcode_unknown" }) : told;
  const { status } = told.value;
  if (status === "live") return told;
  return inOurWords({ ok: false, status: 409, code: status === "withdrawn" ? "barcode_withdrawn" : "barcode_used", detail: status });
}

/** The amount that was confirmed is always sent along: the node refuses a code that asks for another. */
function Review({ wallet, code, demand }: { wallet: LiveAccount; code: Code; demand: Demand }): JSX.Element {
  const [amount, setAmount] = useState(demand.amount?.minor ? demand.amount : undefined), currency = demand.amount?.currency ?? wallet.currency;
  const to = demand.account ? nameOf(demand.account) : `The owner of the code that begins ${beginningOf(code.number)}`;
  if (amount) return <Confirm wallet={wallet} wish={{ command: "payBarcode", fields: { code: code.text, amount } }} verb="Pay" facts={{ To: to, For: demand.memo ?? "" }} />;
  return (
    <form class="stack" onSubmit={submitted((field) => setAmount(amountOf(field("amount"), currency)))}>
      <AmountField currency={currency} hint={demand.amount ? "This code leaves the amount to you." : "The amount that is shown beside the code."} focused />
      <button class="primary">Continue</button>
    </form>
  );
}

function Scanned({ wallet, code }: { wallet: LiveAccount; code: Code }): JSX.Element {
  const demand = useAnswer((signal) => demandOf(code, signal), [code.text]);
  return <Loaded from={demand}>{(known) => <Review wallet={wallet} code={code} demand={known} />}</Loaded>;
}

export function Pay({ wallet }: { wallet: LiveAccount }): JSX.Element {
  const [code, setCode] = useState<Code>(), [filming, setFilming] = useState(true), [misread, setMisread] = useState<"camera" | "typed">();
  function take(text: string, by: "camera" | "typed"): void {
    const read = readCode(text);
    setMisread(read ? undefined : by);
    if (!read) return;
    // Else the code that is still in front of it would open the dialog again as soon as that is closed.
    setFilming(false);
    setCode(read);
  }
  return (
    <Page title="Pay a code">
      <div class="card stack">
        {filming ? <Camera onRead={(text) => take(text, "camera")} /> : <button type="button" onClick={() => setFilming(true)}>Use the camera again</button>}
        {misread === "camera" && <p class="notice warn" role="alert">That is not a payment code.</p>}
        <form class="stack" onSubmit={submitted((field) => take(field("code"), "typed"))}>
          <Field label="Or type the code" hint="The digits below it." wrong={misread === "typed" ? "That is not a payment code: it must have 24 or 13 digits." : undefined}>
            <input name="code" inputMode="numeric" required maxLength={200} autocomplete="off" spellcheck={false} />
          </Field>
          <button class="primary">Continue</button>
        </form>
      </div>
      {code && <Dialog title="Pay this?" onClose={() => setCode(undefined)}><Scanned wallet={wallet} code={code} /></Dialog>}
    </Page>
  );
}
