// What staff can do to an order, as far as its state allows.
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { AmountField } from "../../../../../protocols/web/design/amount_field";
import type { AskOptions, Order } from "../../../../../protocols/web/shared/client";
import { money } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { may, me } from "../../../../../protocols/web/shared/who";
import { CommandButton, mistake } from "../../../../../protocols/web/design/admin/command";
import { Check, Input, Rows, Select, skuPattern, Whole } from "../../../../../protocols/web/design/admin/fields";
import { type Typed, typedIn } from "../../../../../protocols/web/design/admin/typed";
import { inTheHouse, keptUnits, priceLeft, refundable, returnable, type Units } from "../../shared/order_units";
import { shippingLeft, typedUnits, UnitFields } from "./units";

export interface About {
  order: Order.State;
  onDone: () => void;
}

export const entityOf = (order: Order.State) => `order/${order.id}` as const;
const moneyLeft = (order: Order.State) => ({ ...order.total, minor: order.total.minor - (order.refunded?.minor ?? 0) });
export const noUnits = () => mistake("choose at least one unit");
export const Reason = ({ required = false }: { required?: boolean }): JSX.Element => <Input label="Reason" name="reason" hint="The customer can read it." maxLength={200} required={required} />;

export const refundRule = "The items are refunded at the price paid, less earlier reductions and any discount or free shipping that the other items no longer earn. If that exceeds the refund, the order shows a shortfall.";

export const ShippingRefund = ({ order, checked }: { order: Order.State; checked?: boolean }): JSX.Element | null =>
  shippingLeft(order) > 0 ? <Check label={`Also refund the shipping: ${money({ ...order.total, minor: shippingLeft(order) })}`} name="shipping" checked={checked} /> : null;

export const TrackingFields = (): JSX.Element => (
  <div class="fields"><Input label="Carrier" name="carrier" maxLength={40} /><Input label="Tracking code" name="trackingCode" maxLength={100} /></div>
);
export const typedTracking = (typed: Typed) => ({ carrier: typed.maybe("carrier"), trackingCode: typed.maybe("trackingCode") });

function Ship({ order, onDone }: About): JSX.Element {
  const send = (typed: Typed, how: AskOptions, lines = typedUnits(typed, order)) =>
    lines.length ? node.ask(entityOf(order), "sendParcel", { lines, ...typedTracking(typed) }, how) : noUnits();
  return (
    <CommandButton label="Ship" class="primary" title="Send a parcel" verb="Confirm shipment" says="The shipment is recorded." send={send} onDone={onDone}>
      <UnitFields legend="In the parcel" order={order} of={inTheHouse(order)} all />
      <TrackingFields />
    </CommandButton>
  );
}

function CancelLines({ order, onDone }: About): JSX.Element {
  const send = (typed: Typed, how: AskOptions, lines = typedUnits(typed, order)) =>
    lines.length ? node.ask(entityOf(order), "cancelLines", { lines, reason: typed.maybe("reason") }, how) : noUnits();
  return (
    <CommandButton label="Cancel items" title="Cancel items" verb="Cancel and refund" danger says="The items are being refunded." send={send} onDone={onDone}>
      <p class="muted">{refundRule} They return to stock.</p>
      <UnitFields legend="Items to cancel" order={order} of={inTheHouse(order)} />
      <Reason />
    </CommandButton>
  );
}

const CancelUnpaid = ({ order, onDone }: About): JSX.Element => (
  <CommandButton label="Cancel order" title="Cancel the unpaid order" verb="Confirm cancellation" danger says="The order is being cancelled." onDone={onDone}
    send={(typed, how) => node.ask(entityOf(order), "requestCancellation", { reason: typed.maybe("reason") }, how)}>
    <p class="muted">The items return to stock. If the transfer still arrives, you will have to repay it.</p>
    <Reason />
  </CommandButton>
);

/** The ways to refund that name both items and an amount, by their value of `units`. */
const amountWays = {
  kept: { name: "A price reduction on items that the customer keeps", about: "The items stay in the order, and unshipped ones are still shipped." },
  givenUp: { name: "Items, for another amount", about: "The items are removed from the order, and only this amount is refunded." },
};
const hasAmountAndLines = (way: string | undefined): way is keyof typeof amountWays => way === "kept" || way === "givenUp";

function ItemsAndAmount({ order, way }: { order: Order.State; way: keyof typeof amountWays }): JSX.Element {
  const [chosen, choose] = useState<Units>([]), minor = Math.min(priceLeft(order, chosen), moneyLeft(order).minor);
  return (
    <>
      <p class="muted">{amountWays[way].about}</p>
      <div onInput={(event) => choose(typedUnits(typedIn(event.currentTarget.closest("form")!), order))}>
        <UnitFields legend="Items" order={order} of={way === "kept" ? keptUnits(order) : refundable(order)} />
      </div>
      <AmountField label="Amount" name="amount" currency={order.total.currency} required
        hint={chosen.length > 0 ? `Up to ${money({ ...order.total, minor })} for these items.` : "For all chosen items together."} />
    </>
  );
}

function RefundFields({ order }: { order: Order.State }): JSX.Element {
  const goods = refundable(order), left = money(moneyLeft(order));
  const ways: Record<string, string> = {
    ...(goods.length > 0 && { lines: "Items, at the price paid", givenUp: amountWays.givenUp.name }), ...(keptUnits(order).length > 0 && { kept: amountWays.kept.name }),
    ...(shippingLeft(order) > 0 && { shipping: "The shipping" }), amount: "An amount", everything: `All that is left: ${left}`,
  };
  const [way, choose] = useState(Object.keys(ways)[0]), removesItems = way === "lines" || way === "givenUp" || way === "everything";
  return (
    <>
      <Select label="What to refund" name="way" options={ways} value={way} onChoose={choose} />
      {way === "lines" && <><p class="muted">{refundRule}</p><UnitFields legend="Items" order={order} of={goods} /><ShippingRefund order={order} /></>}
      {hasAmountAndLines(way) && <ItemsAndAmount key={way} order={order} way={way} />}
      {way === "amount" && <AmountField label="Amount" name="amount" currency={order.total.currency} hint={`Up to ${left}.`} required />}
      {removesItems && order.status !== "paid" && <Check label="The goods are back, and can be sold again" name="restock" />}
      <Reason />
    </>
  );
}

function Refund({ order, onDone }: About): JSX.Element {
  const send = (typed: Typed, how: AskOptions) => {
    const way = typed.text("way"), lines = typedUnits(typed, order), amount = typed.amount("amount", order.total.currency);
    const what = way === "lines" ? { lines, shipping: typed.checked("shipping") } : hasAmountAndLines(way) ? { lines, amount, units: way }
      : way === "shipping" ? { shipping: true } : way === "amount" ? { amount } : { everything: true };
    if ("lines" in what && !lines.length) return noUnits();
    return node.ask(entityOf(order), "acceptRefund", { ...what, restock: typed.checked("restock"), reason: typed.maybe("reason") }, how);
  };
  return <CommandButton label="Refund" title="Issue a refund" danger says="The refund is in progress." send={send} onDone={onDone}><RefundFields order={order} /></CommandButton>;
}

function NoteReturn({ order, onDone }: About): JSX.Element {
  const send = (typed: Typed, how: AskOptions, lines = typedUnits(typed, order)) => {
    const exchangeFor = typed.rows("instead").map((row) => ({ sku: row.text("sku"), quantity: row.number("quantity") }));
    return lines.length ? node.ask(entityOf(order), "askReturn", { lines, exchangeFor, reason: typed.maybe("reason") }, how) : noUnits();
  };
  return (
    <CommandButton label="Return" title="Record a return" verb="Record return" says="The return is recorded." send={send} onDone={onDone}>
      <UnitFields legend="Items to return" order={order} of={returnable(order)} />
      <Rows name="instead" noun="item in exchange" rows={[]} max={100}>
        {(prefix) => <><Input label="SKU in exchange" name={`${prefix}sku`} pattern={skuPattern} required /><Whole label="Units" name={`${prefix}quantity`} value={1} min={1} required /></>}
      </Rows>
      <Reason />
    </CommandButton>
  );
}

export function Acts(about: About): JSX.Element {
  const { order, onDone } = about, entity = entityOf(order);
  const bought = ["paid", "shipped", "delivered"].includes(order.status), calm = !order.disputes.length && !order.granted;
  const toSend = calm && order.request === "none" && inTheHouse(order).length > 0, decides = bought && calm && order.customer !== me;
  const awaitsTransfer = order.status === "pending" && order.request === "none" && order.particulars?.means?.provider === "bankTransfer";
  return (
    <>
      {awaitsTransfer && may("order:write:any") && <CancelUnpaid {...about} />}
      {decides && order.request === "refund" && (
        <CommandButton label="Decline refund" title="Decline the refund" danger says="The refund is declined." onDone={onDone}
          send={(typed, how) => node.ask(entity, "declineRefund", { reason: typed.text("reason") }, how)}><Reason required /></CommandButton>
      )}
      {decides && order.request !== "cancellation" && <Refund {...about} />}
      {bought && may("order:write:any") && returnable(order).length > 0 && <NoteReturn {...about} />}
      {toSend && may("order:write:any") && <CancelLines {...about} />}
      {toSend && <Ship {...about} />}
      {order.status === "shipped" && (
        <CommandButton label="Mark as delivered" class="primary" title="Has it arrived?" says="The order is delivered." onDone={onDone}
          send={(_, how) => node.ask(entity, "deliver", {}, how)}><p class="muted">The return period starts now.</p></CommandButton>
      )}
    </>
  );
}
