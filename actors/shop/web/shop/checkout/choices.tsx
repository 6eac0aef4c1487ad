// How it is shipped, how it is paid, and what is taken off.
import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { Field } from "../../../../../protocols/web/design/field";
import { cross, Icon } from "../../../../../protocols/web/design/icon";
import { reasonOf } from "../../../../../protocols/web/design/states";
import type { Account, Address, Bill, Means, Shop } from "../../../../../protocols/web/shared/client";
import { type Money, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAct, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { hasPage, may, me, simulatesPayments } from "../../../../../protocols/web/shared/who";
import { hasPaymentPage } from "../../../../shared/web/payment_page";
import { t } from "../../../../../protocols/web/shared/words";
import { term } from "../words/language";
import { askQuote } from "./quote";

interface OptionProps {
  group: string;
  name: string;
  about?: ComponentChildren;
  price?: string;
  checked: boolean;
  disabled?: boolean;
  onChoose: () => void;
}

const Option = ({ group, name, about, price, checked, disabled, onChoose }: OptionProps): JSX.Element => (
  <label class="option">
    <input type="radio" name={group} checked={checked} disabled={disabled} onChange={onChoose} />
    <span><b>{name}</b>{about && <span class="small muted"> {about}</span>}</span>
    {price && <span class="price"> {price}</span>}
  </label>
);

export const Shipping = ({ bills, chosen, onChoose }: { bills: readonly Bill.Bill[]; chosen: Bill.Bill | undefined; onChoose: (method: string) => void }): JSX.Element => (
  <div class="options">
    {bills.map((bill) => {
      const { method, name, priceMinor, discountMinor } = bill.shipping!, minor = priceMinor - discountMinor;
      return <Option key={method} group="shipping" name={term(name)} price={minor ? money({ ...bill.total, minor }) : t("Free")} checked={bill === chosen} onChoose={() => onChoose(method)} />;
    })}
  </div>
);

export type Provider = Means.Means["provider"];

interface PaymentProps {
  total: Money | undefined;
  terms: Shop.Terms | undefined;
  chosen: Provider;
  onChoose: (provider: Provider) => void;
}

export function Payment({ total, terms, chosen, onChoose }: PaymentProps): JSX.Element {
  const hasWallets = may("wallet:pay") && hasPage("/wallet");
  const wallet = useAnswer<Account.State | undefined>(async (signal) => (hasWallets ? node.state(`account/${me}`, { signal }) : { ok: true, value: undefined }), []).value;
  const fits = wallet && total && wallet.currency === total.currency && wallet.available >= total.minor;
  const available = wallet && money({ minor: wallet.available, currency: wallet.currency });
  return (
    <div class="options">
      <Option group="payment" name={t("Card")} checked={chosen === "card"} onChoose={() => onChoose("card")}
        about={hasPaymentPage ? t("You enter your card on the next page.") : simulatesPayments && t("A test payment: no card details are asked for.")} />
      {hasWallets && (
        <Option group="payment" name={t("Wallet")} checked={chosen === "wallet"} disabled={!fits && chosen !== "wallet"} onChoose={() => onChoose("wallet")}
          about={!available ? t("You have no wallet yet.") : fits || !total ? t("{amount} available", { amount: available }) : t("{amount} does not cover this order.", { amount: available })} />
      )}
      {terms?.bankTransfer && (
        <Option group="payment" name={t("Bank transfer")} about={t("We ship when the money has arrived.")} checked={chosen === "bankTransfer"} onChoose={() => onChoose("bankTransfer")} />
      )}
    </div>
  );
}

/** A code joins the others only when the node has taken it. */
export function Coupons({ to, codes, onChange }: { to: Address.Destination | undefined; codes: readonly string[]; onChange: (codes: readonly string[]) => void }): JSX.Element {
  const [typed, setTyped] = useState(""), act = useAct();
  async function apply(event: Event): Promise<void> {
    event.preventDefault();
    const all = [...new Set([...codes, typed.trim().toUpperCase()])];
    if (!typed.trim() || !(await act.run(() => askQuote(to, all)))) return;
    onChange(all);
    setTyped("");
  }
  return (
    <div class="stack tight">
      <div class="coupon">
        <Field label={t("Coupon code")} wrong={act.problem && reasonOf(act.problem)}>
          <input value={typed} maxLength={128} autocomplete="off" autocapitalize="characters" onInput={(event) => setTyped(event.currentTarget.value)}
            onKeyDown={(event) => event.key === "Enter" && void apply(event)} />
        </Field>
        <button type="button" aria-disabled={act.busy} onClick={(event) => void apply(event)}>{t("Apply")}</button>
      </div>
      <p class="unseen" role="status">{act.problem && reasonOf(act.problem)}</p>
      {codes.length > 0 && (
        <div class="row">
          {codes.map((code) => (
            <button key={code} type="button" class="small" aria-label={t("Remove {name}", { name: code })} onClick={() => onChange(codes.filter((one) => one !== code))}>{code}<Icon of={cross} /></button>
          ))}
        </div>
      )}
    </div>
  );
}
