// Which units of an order are where, to propose them in forms. The node decides.
import type { JSX } from "preact";
import type { Order } from "../../../../../protocols/web/shared/client";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";

type Units = readonly Order.Units[];

export const quantityOf = (units: Units, sku: string): number => units.find((one) => one.sku === sku)?.quantity ?? 0;

const less = (these: Units, without: Units): Order.Units[] =>
  these.map(({ sku, quantity }) => ({ sku, quantity: quantity - quantityOf(without, sku) })).filter((one) => one.quantity > 0);

export const inTheHouse = (order: Order.State): Units => (order.status === "paid" && !order.parcels.length ? less(order.lines, order.returned) : order.toSend);
export const refundable = (order: Order.State): Units => less(less(order.lines, order.returned), order.toSend);

/** What has left, and is neither given up nor on its way back. */
export const returnable = (order: Order.State): Units =>
  order.returns.filter((one) => ["asked", "exchanging", "unavailable"].includes(one.status))
    .reduce((kept, one) => less(kept, one.lines), less(less(order.lines, order.returned), inTheHouse(order)));

/** The part of the shipping charge that has not been refunded. */
export const shippingLeft = (order: Order.State): number =>
  order.refunds.flatMap((refund) => refund.parts).filter((part) => !part.sku && !part.reclaimed)
    .reduce((left, part) => left - part.minor, order.particulars?.bill.shipping?.totalMinor ?? 0);

/** Whether the customer has nothing left once these units are back. */
export const areLastUnits = (order: Order.State, units: Units): boolean =>
  less(less(order.lines, order.returned), units).length === 0 && !order.returns.some((one) => ["toSend", "exchanged"].includes(one.status));

const nameOf = (order: Order.State, sku: string): string => order.lines.find((one) => one.sku === sku)?.name || sku;
export const inWords = (order: Order.State, units: Units): string => units.map((one) => `${one.quantity} × ${nameOf(order, one.sku)}`).join(", ");

/** How many of each; with `all` they are proposed. */
export const UnitFields = ({ legend, order, of, all = false }: { legend: string; order: Order.State; of: Units; all?: boolean }): JSX.Element => (
  <fieldset class="stack tight">
    <legend>{legend}</legend>
    {of.map(({ sku, quantity }) => (
      <label key={sku} class="units">
        <span>{nameOf(order, sku)}</span>
        <input type="number" name={`units.${sku}`} min={0} max={quantity} defaultValue={String(all ? quantity : 0)} />
        <span class="muted number">of {quantity}</span>
      </label>
    ))}
  </fieldset>
);

export const typedUnits = (typed: Typed, order: Order.State): Order.Units[] =>
  order.lines.map(({ sku }) => ({ sku, quantity: typed.number(`units.${sku}`) })).filter((one) => one.quantity > 0);
