// The units of an order in the forms of the merchant admin.
import type { JSX } from "preact";
import type { Order } from "../../../../../protocols/web/shared/client";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";
import { keptUnits, less, refundedOn, type Units } from "../../shared/order_units";

/** The part of the shipping charge that has not been refunded. */
export const shippingLeft = (order: Order.State): number => (order.particulars?.bill.shipping?.totalMinor ?? 0) - refundedOn(order, "");

/** Whether the customer has nothing left once these units are back. */
export const areLastUnits = (order: Order.State, units: Units): boolean =>
  less(keptUnits(order), units).length === 0 && !order.returns.some((one) => one.status === "toSend");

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
  less([...order.lines, ...order.returns.flatMap((one) => one.exchangeFor)], []).map(({ sku }) => ({ sku, quantity: typed.number(`units.${sku}`) })).filter((one) => one.quantity > 0);
