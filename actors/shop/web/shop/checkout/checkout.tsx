import { signal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { Field, submitted } from "../../../../../protocols/web/design/field";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded, Refusal } from "../../../../../protocols/web/design/states";
import type { Address, Problem, Shop } from "../../../../../protocols/web/shared/client";
import { money } from "../../../../../protocols/web/shared/format";
import { reachable } from "../../../../../protocols/web/shared/node";
import { loggedIn, loginAddress, may } from "../../../../../protocols/web/shared/who";
import { hasPaymentPage } from "../../../../shared/web/payment_page";
import { t } from "../../../../../protocols/web/shared/words";
import { lines, readCart, told, unread, waiting } from "../cart/cart";
import { Goods } from "../cart/goods";
import { EmptyCart, LeftOutNotice } from "../cart/view";
import { LegalNotice } from "../legal/links";
import { failureOf } from "../orders/failures";
import { Sums } from "../orders/sums";
import { unrecognized } from "../shopper";
import { useTerms } from "../terms";
import { language } from "../words/language";
import { AddressFields, likelyCountry, noAddress } from "./address_fields";
import { Coupons, Payment, type Provider, Shipping } from "./choices";
import { type Placing, usePlacing } from "./placing";
import { destinationOf, useQuote } from "./quote";
import "./checkout.css";

interface Draft {
  email: string;
  shipTo: Address.Address;
  billTo?: Address.Address | undefined;
  shipping?: string;
  provider: Provider;
  coupons: readonly string[];
}

/** Outlives a look at the cart, and is stored nowhere. */
const draft = signal<Draft>({ email: "", shipTo: noAddress, provider: "card", coupons: [] });
const note = (changed: Partial<Draft>): void => void (draft.value = { ...draft.value, ...changed });

const Step = ({ name, children }: { name: string; children: ComponentChildren }): JSX.Element => (
  <fieldset class="step"><legend><h2>{name}</h2></legend><div class="stack">{children}</div></fieldset>
);

const NeedsConnection = (): JSX.Element => <p class="notice warn" role="alert">{t("Checking out needs a connection. Your changes are saved, and are sent when you are back.")}</p>;

/** Only the node's message has the limit, which the operator sets. */
function OrderRefusal({ why }: { why: Problem<unknown> | undefined }): JSX.Element {
  const most = why?.code === "order_too_many_lines" && /\d+/.exec(why.detail)?.[0];
  if (!most) return <Refusal why={why} />;
  return (
    <p class="notice bad row apart" role="alert">
      {t("Your cart has {count} different products, but an order can have at most {most}. Remove some, and order them separately.", { count: String(lines.value.length), most })}
      <Link class="button small" href="/shop/cart">{t("View cart")}</Link>
    </p>
  );
}

/** Without an address, the seller's country decides the tax. That is right for all only if no other place has a rate. */
const taxesByPlace = (terms: Shop.Terms | undefined): boolean =>
  Boolean(terms?.taxRates.some((rate) => rate.country !== terms.seller.country || rate.region || rate.postalPrefix));

interface AddressStepProps {
  terms: Shop.Terms | undefined;
  billTo: Address.Address | undefined;
  wrong: string | undefined;
}

const DeliverySteps = ({ terms, shipTo, billTo, wrong }: AddressStepProps & { shipTo: Address.Address }): JSX.Element => (
  <>
    <Step name={t("Delivery address")}>
      <AddressFields name="shipTo" value={shipTo} terms={terms} wrong={wrong} onChange={(value) => note({ shipTo: value })} />
      <label class="choice">
        <input type="checkbox" checked={!billTo} onChange={() => note({ billTo: billTo ? undefined : { ...noAddress, country: shipTo.country } })} />
        {t("Use it for the invoice too")}
      </label>
    </Step>
    {billTo && <Step name={t("Billing address")}><AddressFields name="billTo" value={billTo} wrong={wrong} onChange={(value) => note({ billTo: value })} /></Step>}
  </>
);

/** For a cart that needs no shipping. `terms` has no shipping methods, so that every country is offered. */
const BillingStep = ({ terms, billTo, wrong, blank }: AddressStepProps & { blank: Address.Address }): JSX.Element => (
  <Step name={t("Billing address")}>
    <p class="muted">{t("Nothing in your cart needs shipping. The billing address determines the tax.")}</p>
    {!taxesByPlace(terms) && (
      <label class="choice"><input type="checkbox" checked={Boolean(billTo)} onChange={() => note({ billTo: billTo ? undefined : blank })} />{t("Add a billing address")}</label>
    )}
    {billTo && <AddressFields name="billTo" value={billTo} terms={terms} wrong={wrong} onChange={(value) => note({ billTo: value })} />}
  </Step>
);

function Form({ terms, placing }: { terms: Shop.Terms | undefined; placing: Placing }): JSX.Element {
  const { email, provider, coupons } = draft.value, form = useRef<HTMLFormElement>(null), [ships, setShips] = useState(true);
  const likely = useMemo(() => likelyCountry(terms), [terms]), shipTo = { ...draft.value.shipTo, country: draft.value.shipTo.country || likely };
  const anywhere = useMemo(() => terms && { ...terms, shipping: [] }, [terms]), blank = useMemo(() => ({ ...noAddress, country: likelyCountry(anywhere) }), [anywhere]);
  const billTo = draft.value.billTo ?? (!ships && taxesByPlace(terms) ? blank : undefined), taxedAt = ships ? shipTo : billTo;
  const quote = useQuote(taxedAt, coupons), bills = quote.value?.quotes.map((one) => one.bill) ?? [];
  const bill = bills.find((one) => one.shipping?.method === draft.value.shipping) ?? bills[0], quoted = bill ? quote.value!.lines : lines.value;
  const { problem, failure, busy } = placing, wrong = problem?.code === "address_invalid" ? problem.path : undefined;

  useLayoutEffect(() => void (bill && setShips(bill.lines.some((line) => !line.withoutShipping))), [bill]);
  useEffect(() => {
    if (wrong) form.current?.querySelector<HTMLElement>('.address [aria-invalid="true"]')?.focus();
    else if (problem || failure) quote.again();
  }, [problem, failure]);

  function order(): void {
    if (!bill || !reachable.value || waiting.value.length > 0) return;
    void placing.place({ email, shipTo: ships ? shipTo : undefined, billTo, coupons, shipping: bill.shipping?.method, payWith: { provider, hosted: provider === "card" && hasPaymentPage }, language: language.value, expectedTotal: bill.total });
  }

  return (
    <form ref={form} class="beside" onSubmit={submitted(order)}>
      <div class="steps">
        <LeftOutNotice />
        <Step name={t("Contact")}>
          <Field label={t("E-mail")} hint={t("For the confirmation, and for news of this order.")}>
            <input type="email" name="email" value={email} required maxLength={254} autocomplete="email" onInput={(event) => note({ email: event.currentTarget.value })} />
          </Field>
          {!loggedIn && <p class="small muted">{t("You are ordering as a guest.")} <a href={loginAddress()}>{t("Log in")}</a></p>}
        </Step>
        {ships ? <DeliverySteps terms={terms} shipTo={shipTo} billTo={billTo} wrong={wrong} /> : <BillingStep terms={anywhere} billTo={billTo} wrong={wrong} blank={blank} />}
        {bill?.shipping && <Step name={t("Shipping")}><Shipping bills={bills} chosen={bill} onChoose={(shipping) => note({ shipping })} /></Step>}
        {(quote.value || quote.problem) && <Step key="payment" name={t("Payment")}><Payment total={bill?.total} terms={terms} chosen={provider} onChoose={(chosen) => note({ provider: chosen })} /></Step>}
      </div>
      <section class="card stack summary" aria-label={t("Your order")}>
        <h2>{t("Your order")}</h2>
        {quoted.length > 0 && <ul class="goods plain">{quoted.map((line) => <Goods key={line.sku} line={line} />)}</ul>}
        <Coupons to={destinationOf(taxedAt)} codes={coupons} onChange={(codes) => note({ coupons: codes })} />
        {bill ? <Sums lines={quoted} bill={bill} /> : !quote.problem && <p class="loading" role="status">{t("Loading…")}</p>}
        {!reachable.value && !busy ? <NeedsConnection /> : !busy && (quote.problem ? <Refusal why={quote.problem} onAgain={quote.again} /> : <OrderRefusal why={wrong ? undefined : problem} />)}
        {failure && <p class="notice bad" role="alert">{failureOf(failure)} {t("Nothing was charged, and your cart is as it was.")}</p>}
        <LegalNotice />
        {bill && (
          <button class="primary large" aria-disabled={busy || !reachable.value}>
            {busy ? t("Placing your order…") : t("Order and pay {total}", { total: money(bill.total) })}
          </button>
        )}
        <p class="unseen" role="status">{busy && t("Placing your order…")}</p>
      </section>
    </form>
  );
}

function Content(): JSX.Element {
  const terms = useTerms(), placing = usePlacing(() => note({ coupons: [] })), begun = useRef(false);
  if (unrecognized || (!told.value && !reachable.value)) return <NeedsConnection />;
  if (!told.value) return <Loaded from={{ value: undefined, problem: unread.value, again: () => void readCart() }}>{() => null}</Loaded>;
  if (placing.busy && !begun.current) return <p class="notice info" role="status">{t("Placing your order…")}</p>;
  if (lines.value.length === 0 && !placing.busy) return <EmptyCart />;
  if (!may("order:write")) return <p class="notice info row apart">{t("Log in to order. Your cart will be kept.")}<a class="button primary" href={loginAddress()}>{t("Log in")}</a></p>;
  begun.current = true;
  return <Loaded from={terms}>{(shop) => <Form terms={shop.terms} placing={placing} />}</Loaded>;
}

export const Checkout = (): JSX.Element => <div class="narrower"><Page title={t("Checkout")}><Content /></Page></div>;
