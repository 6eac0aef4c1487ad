import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { AmountField } from "../../../../../protocols/web/design/amount_field";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import type { AskOptions, Promotion } from "../../../../../protocols/web/shared/client";
import { count, money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may } from "../../../../../protocols/web/shared/who";
import { tag } from "../icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { CommandButton, mistake } from "../../../../../protocols/web/design/admin/command";
import { Check, currencies, Input, Select, When, Whole } from "../../../../../protocols/web/design/admin/fields";
import { List } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { useShop } from "../parts/shop";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";
import { periodOf, Phase } from "./period";

type Offer = Promotion.Offer;
const kinds: Record<Offer["kind"], string> = { percent: "Percent off", amount: "An amount off", takeAndPay: "Buy more, pay for fewer", freeShipping: "Free shipping" };

function inWords(offer: Offer): string {
  const gives = { percent: `${offer.percent}% off`, amount: offer.amount && `${money(offer.amount)} off`, takeAndPay: `${offer.take} for ${offer.pay}`, freeShipping: kinds.freeShipping };
  return [gives[offer.kind], offer.minimum && `from ${money(offer.minimum)}`, offer.skus.length + offer.categories.length > 0 && "on some goods"].filter(Boolean).join(", ");
}

function OfferFields({ of }: { of?: Offer }): JSX.Element {
  const shop = useShop(), [kind, setKind] = useState(of?.kind ?? "percent"), [currency, setCurrency] = useState((of?.amount ?? of?.minimum)?.currency ?? shop.currency);
  return (
    <>
      <div class="fields">
        {!of && <Input label="Code" name="code" hint="What customers type." pattern="[A-Za-z0-9][A-Za-z0-9._\-]*" maxLength={64} required autofocus />}
        <Input label="Name" name="name" hint="Shown on the invoice." value={of?.name} maxLength={100} required />
      </div>
      <div class="fields">
        <Select label="Kind" name="kind" options={kinds} value={kind} onChoose={setKind} />
        {kind === "percent" && <Whole label="Percent" name="percent" value={of?.percent} min={1} max={100} required />}
        {kind === "amount" && <AmountField label="Amount" name="amount" currency={currency} minor={of?.amount?.minor} required />}
        {kind === "takeAndPay" && <Whole label="Buy" name="take" value={of?.take || 3} min={2} max={1000} required />}
        {kind === "takeAndPay" && <Whole label="Pay for" name="pay" value={of?.pay || 2} min={1} max={1000} required />}
      </div>
      {/* The browser can point at a wrong field only while that is shown. */}
      <details onInvalidCapture={(event) => (event.currentTarget.open = true)}>
        <summary>Limits</summary>
        <div class="fields">
          <When label="From" name="from" value={of?.from} />
          <When label="Until" name="until" value={of?.until} />
          <AmountField label="Minimum order value" name="minimum" currency={currency} minor={of?.minimum?.minor} />
          <Select label="Currency" name="currency" options={currencies(currency)} value={currency} onChoose={setCurrency} />
          <Whole label="Total uses" name="usesMax" value={of?.usesMax} max={1_000_000} />
          <Whole label="Uses per customer" name="usesPerCustomerMax" value={of?.usesPerCustomerMax} max={1_000_000} />
          <Input label="Only these SKUs" name="skus" hint="Separated by commas." value={of?.skus.join(", ")} />
          <Input label="Only these categories" name="categories" hint="Separated by commas." value={of?.categories.join(", ")} />
        </div>
      </details>
      <div>
        <Check label="Applies automatically, without a code" name="automatic" checked={of?.automatic} />
        <Check label="Combines with others, and with sales" name="combines" checked={of?.combines} />
      </div>
    </>
  );
}

const offer = (code: string, typed: Typed, how: AskOptions, before?: Offer) =>
  node.ask(`promotion/${code}`, "offer", {
    name: typed.text("name"), kind: typed.text("kind") as Offer["kind"], percent: typed.number("percent"), take: typed.number("take"), pay: typed.number("pay"),
    amount: typed.amount("amount", typed.text("currency")), minimum: typed.amount("minimum", typed.text("currency")),
    from: typed.instant("from"), until: typed.instant("until"), usesMax: typed.number("usesMax"), usesPerCustomerMax: typed.number("usesPerCustomerMax"),
    // A category may have a comma in its name, which would part it.
    skus: typed.list("skus"), categories: typed.text("categories") === before?.categories.join(", ") ? before.categories : typed.list("categories"),
    automatic: typed.checked("automatic"), combines: typed.checked("combines"),
  }, how);

/** The command would replace one that has the code. */
async function offerNew(typed: Typed, how: AskOptions) {
  const code = typed.text("code"), there = await node.state(`promotion/${code}`);
  if (!there.ok && there.status !== 404) return there;
  return there.ok && there.value.offer && !how.key ? mistake(`there is a coupon ${code} already`) : offer(code, typed, how);
}

export function Coupons(): JSX.Element {
  const cursor = useQuery().get("cursor") || undefined, writes = may("promotion:write");
  const coupons = useAnswer((signal) => node.query("ListPromotions", { cursor }, { signal }), [cursor]), onDone = coupons.again;
  useLive({ types: ["promotion"] }, 1, coupons.again);
  const make = writes && <CommandButton<unknown> label="New coupon" class="primary" title="New coupon" verb="Create it" says="The coupon is created." send={offerNew} onDone={onDone}><OfferFields /></CommandButton>;
  return (
    <Page title="Coupons" about="Coupon codes and automatic discounts." acts={make}>
      <Loaded from={coupons}>
        {(page) => (
          <List label="Coupons" heads={["Code", "Discount", "Status", "#Used", "When", "_Acts"]} of={page} icon={tag} none="There are no coupons.">
            {({ id, offer: one, used }) => (
              <tr key={id}>
                <th scope="row" class="whole">{id}{one.automatic && <p class="muted">automatic</p>}</th>
                <td class="roomy">{inWords(one)}<p class="muted">{one.name}</p></td>
                <td><Phase of={one} spent={one.usesMax > 0 && used >= one.usesMax && "Used up"} /></td>
                <td class="number">{one.usesMax ? `${count(used)} of ${count(one.usesMax)}` : one.usesPerCustomerMax ? count(used) : "No limit"}</td>
                <td class="period">{periodOf(one)}</td>
                <td class="buttons">
                  {writes && (
                    <div class="row end">
                      <CommandButton label="Change" of={id} class="small" title={`Change ${id}`} verb="Save" says="The coupon is saved." onDone={onDone}
                        send={(typed, how) => offer(id, typed, how, one)}><OfferFields of={one} /></CommandButton>
                      <CommandButton label="End" of={id} class="small" title={`End ${id}?`} verb="End it now" danger says="The coupon has ended." onDone={onDone}
                        send={(_, how) => node.ask(`promotion/${id}`, "withdraw", {}, how)}><p class="muted">Discounts already promised to a cart remain valid until they expire.</p></CommandButton>
                    </div>
                  )}
                </td>
              </tr>
            )}
          </List>
        )}
      </Loaded>
    </Page>
  );
}
